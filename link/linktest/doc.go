// Package linktest generates random values of package link for property tests: ids, names,
// configs, requests, and pairs of requests for the two halves of a link.
//
// Configs are drawn from the table of [link.Keys], by their types and bounds, with every kind of login and store. Many
// values are valid but awkward: line breaks, quotes, backslashes, references such as ${file:/path:key}, text that looks
// like a number, letters beyond ASCII, booleans in capitals, the empty text, and the least and greatest numbers. They
// shrink to plain ones. A round trip through a converter needs about 1 000 draws to meet them all. Rapid makes 100
// unless the test runs with -rapid.checks=1000.
//
// Requests and pairs are valid: package validate finds no error and no warning in them. About some halves of
// [CreateRequest] it has a remark of severity info. That holds for an unknown edition; [CreateRequestFor] and [PairFor]
// draw for a chosen one.
//
// All hosts are under example.com, and all secrets are invented. The functions are safe for concurrent
// use; the results belong to the caller.
//
// # What it can't find
//
//   - Faults with invalid or doubtful requests: unknown or repeated keys, null values, spaces around a value. Package
//     validatetest draws those.
//   - Faults with the keys that the service or its tools write by themselves, such as link.prefix.
//   - Faults with names that are valid but not in the table, such as config.providers.my-vault.param.secretKey. Every
//     name that is drawn has only small letters and dots, and [link.LookupKey] knows it.
//   - Faults in other requests than the one that creates a link.
//   - Whether a login works: the files, classes and secrets don't exist.
package linktest
