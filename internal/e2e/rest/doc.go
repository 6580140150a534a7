// Package rest tests the REST API of simulated clusters, which package resttest serves. It uses the
// official Go SDK, an OpenAPI document, many concurrent clients, and the model of package servertest.
//
// Confluent's Terraform provider and kcp can't run here. Instead, this package sends the requests of
// their acceptance tests, which the tables terraformTests, kcpLinkTests, kcpMirrorTests and kcpOtherTests
// list.
package rest
