// Package validatetest helps to compare other validators with package validate.
//
// [Check] is the whole comparison: a corpus of small cases, which validators in any language can read as files, and
// drawn ones. Its parts are there for tests of your own: [Cases] and [Run] for the corpus, [AnyCase] for random cases,
// [NearlyValid] and [NearlyValidPair] for requests with one known problem, and [Match] for lists of problems.
// [CheckAccepts] is for a validator that only accepts or rejects, and [BodySeeds] is a corpus for a fuzz test.
//
// A problem need not be an error: the service accepts a request that has only warnings and infos. [Want.Severity] tells
// which it is. Severities are compared only with [Options].Severity.
//
// # What it can't find
//
//   - Wrong messages, hints, offsets and orders of problems.
//   - Faults with files of other formats than JSON, with scripts, and with Apache Kafka's cluster mirrors.
//   - Faults in the rules for sets of links that the corpus does not show: no such case is drawn.
//   - A fault that package validate has too. Each of its rules says how sure it is.
package validatetest
