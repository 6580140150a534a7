// Package e2e tests that the clients of the API understand the answers of package store. The packages below it test
// whole programs, with real clients, shells and processes. It exports nothing.
package e2e
