// Package upgrade has only tests: processes of a released commit work beside today's, on one etcd. They
// build that commit from git, so they run only with go run ./internal/check -deep=upgrade.
package upgrade
