// Package alerts tests the Prometheus rules of internal/docs/HOSTS.md against the output of OpenTelemetry's exporter. It
// exports nothing.
package alerts
