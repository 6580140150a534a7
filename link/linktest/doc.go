// Package linktest generates random values of package link for property tests: ids, names,
// configs, requests, changes of configs, and pairs of requests for the two halves of a link.
//
// Configs are drawn from the table of [link.Keys], by their types and bounds, with every kind of login and store. Many
// values are valid but awkward: line breaks, quotes, backslashes, references such as ${file:/path:key}, text that looks
// like a number, letters beyond ASCII, booleans in capitals, the empty text, and the least and greatest numbers. They
// shrink to plain ones. Each such form is in at least 3 of 100 requests of [CreateRequest], so rapid's default of 100
// checks finds a fault with it in 19 of 20 runs. A fault with only one key or login needs -rapid.checks=1000.
//
// Requests and pairs are valid: package validate finds no error and no warning in them. About some halves of
// [CreateRequest] it has a remark of severity info. That holds for an unknown edition; [CreateRequestFor] and [PairFor]
// draw for a chosen one.
//
// With Go's fuzzer, use [MakeFuzz] in place of rapid's function, also for the generators of the other test kits.
//
// All hosts are under example.com or have an IP address for documentation, and all secrets are invented. The functions are safe for concurrent
// use; the results belong to the caller.
//
// # What it can't find
//
//   - Faults with invalid or doubtful requests: unknown or repeated keys, null values, spaces around a value. Package
//     validatetest draws those.
//   - Faults with the keys that the service or its tools write by themselves, such as link.prefix.
//   - Faults with names that are valid but not in the table, such as config.providers.my-vault.param.secretKey. Every
//     name that is drawn has only small letters and dots, and [link.LookupKey] knows it.
//   - Faults in other requests than those that create a link and change its configs.
//   - Whether a login works: the files, classes and secrets don't exist.
package linktest
