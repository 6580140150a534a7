package kafkamirror

import "github.com/clusterlink-go/clusterlink/internal/lib/codes"

// Codes of the problems of mirrors; package validate has their rules.
const (
	codeName       = "kafka-mirror-name"
	codeUnknown    = "kafka-mirror-unknown-setting"
	codeTwice      = "kafka-mirror-setting-twice"
	codeValue      = "kafka-mirror-value"
	codeExpression = "kafka-mirror-expression"
	codeACL        = "kafka-mirror-acl-rule"
	codeNoAddress  = codes.KafkaMirrorNoAddress
	codeGlob       = "kafka-mirror-glob"
	codeNothing    = "kafka-mirror-matches-nothing"
	codeBlank      = "kafka-mirror-blank-filter"
	codeMechanism  = "kafka-mirror-default-mechanism"
	codeEverything = "kafka-mirror-takes-everything"
	codeEarly      = codes.KafkaMirrorEarly
	codeLoop       = "kafka-mirror-loop"
	codeShared     = "kafka-mirror-topic-taken"
	codeACLs       = "kafka-mirror-acls-undone"
)
