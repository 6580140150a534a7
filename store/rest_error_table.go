package store

import (
	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// rejection is the answer to an event that a machine rejects, with the verdict's message.
type rejection struct {
	status, code int
	retryable    bool
}

// rejections has a row for each of [fsm.Codes]. The answers for mirror topics that are
// stopped, renamed or missing, and to missing sources, are known; the other rows are inferred from the general
// mapping (RU: InvalidRequest means 40002).
var rejections = map[link.Code]rejection{
	codes.NoSuchTopic:      {404, 40403, false},
	codes.NoSuchMirror:     {404, codeNotFound, false},
	codes.NotAMirror:       {404, codeNotFound, false},
	codes.NoSuchLink:       {404, codeNotFound, false},
	codes.LinkExists:       {400, codeBadRequest, false},
	codes.LiveMirrors:      {403, codeForbidden, false},
	codes.NotValidated:     {400, codeInvalid, false},
	codes.TopicExists:      {400, codeInvalid, false},
	codes.AlreadyAMirror:   {400, codeInvalid, false},
	codes.TopicRenaming:    {400, codeUnsupported, false},
	codes.SourceHalf:       {400, codeInvalid, false},
	codes.SourceUnreadable: {404, 40403, false}, // observed on cp-server 8.3.1
	codes.TwoCycle:         {400, codeInvalid, false},
	codes.NotBidirectional: {400, codeBadRequest, false},
	codes.PrefixedLink:     {400, codeBadRequest, false},

	codes.AlreadyStopped:   {400, codeBadRequest, false},
	codes.AlreadySo:        {400, codeBadRequest, false},
	codes.MirrorFailed:     {400, codeBadRequest, false},
	codes.MirrorPaused:     {400, codeBadRequest, false},
	codes.Strict:           {400, codeBadRequest, false},
	codes.Repeated:         {400, codeBadRequest, false},
	codes.NotFetching:      {400, codeBadRequest, false},
	codes.OutOfPlace:       {400, codeBadRequest, false},
	codes.UnknownState:     {400, codeBadRequest, false},
	codes.UnknownEvent:     {400, codeBadRequest, false},
	codes.StaleRequest:     {400, codeBadRequest, false},
	codes.OpenLoss:         {400, codeBadRequest, false},
	codes.AcceptedLoss:     {400, codeBadRequest, false},
	codes.NotConfigured:    {400, codeBadRequest, false},
	codes.IncompleteReport: {400, codeBadRequest, false},

	// These pass by themselves when the data plane or the peer has gone on.
	codes.MirrorPending:   {400, codeBadRequest, true},
	codes.MidReverse:      {400, codeBadRequest, true},
	codes.MidRestore:      {400, codeBadRequest, true},
	codes.PeerUnreachable: {400, codeBadRequest, true},
	codes.PeerNotWritable: {400, codeBadRequest, true},
	codes.PeerNotStopped:  {400, codeBadRequest, true},
	codes.PeerNotAhead:    {400, codeBadRequest, true},
	codes.PeerNotFenced:   {400, codeBadRequest, true},
	codes.NotFenced:       {400, codeBadRequest, true},
	codes.NotCaughtUp:     {400, codeBadRequest, true},
	codes.NotSynced:       {400, codeBadRequest, true},
	codes.GroupInUse:      {400, codeBadRequest, true},
}

// invalid is the answer to one code of package validate. The problem's own message follows
// a message that ends with a colon and a blank.
type invalid struct {
	status, code int
	message      string
}

// ownCluster is replaced by a blank and the id of the cluster that answers, if that is
// known.
const ownCluster = "{cluster}"

// textDeserialize is how the service begins its answer to a body that it can't read; the
// rest names its own types.
const textDeserialize = "Cannot deserialize the request body."

// invalids has the codes of package validate whose answer is known; all others
// are 40002, the general mapping of InvalidRequest and InvalidConfiguration.
var invalids = map[link.Code]invalid{
	codes.MalformedEmpty:       {400, codeBadRequest, textDeserialize},
	codes.MalformedJSON:        {400, codeBadRequest, textDeserialize},
	codes.MalformedTruncated:   {400, codeBadRequest, textDeserialize},
	codes.MalformedUTF8:        {400, codeBadRequest, textDeserialize},
	codes.MalformedTooLong:     {400, codeBadRequest, textDeserialize},
	codes.MalformedTrailing:    {400, codeBadRequest, textDeserialize},
	codes.MalformedTooMany:     {400, codeBadRequest, textDeserialize},
	codes.WrongType:            {400, codeBadRequest, textDeserialize},
	codes.DuplicateMember:      {400, codeBadRequest, textDeserialize},
	"link-name-invalid":        {400, codeBadRequest, "Invalid Cluster Link Name."},
	"graph-name-taken":         {400, codeBadRequest, "A cluster link already exists with the provided link name"},
	"self-link":                {400, codeInvalid, "Source cluster ID matches local cluster ID" + ownCluster + ". Cannot create cluster link to self."}, // observed: playground#6576
	"link-id-on-inbound":       {400, codeInvalid, "Unexpected cluster link id. Should not be provided for bi-directional cluster link with inbound connections."},
	"mirror-topic-name":        {400, codeInvalid, textTopicName},
	"mirror-name-length":       {400, codeInvalid, textTopicName},
	"mirrors-name-invalid":     {400, codeInvalid, textTopicName},
	"mirror-renamed":           {400, codeUnsupported, "Topic renaming for mirroring not yet supported"},
	"cloud-mirror-replication": {400, codeInvalid, "Topic replication factor must be 3"},
	"bidirectional-too-old":    {400, codeUnsupported, textVersion},
	"source-initiated-too-old": {400, codeUnsupported, textVersion},
	"delete-live-mirrors":      {403, codeForbidden, "The cluster link has mirror topics that are not stopped."},
	"graph-prefix-taken":       {400, codeInvalid, "prefix already exists"},
}

// textTopicName is how Kafka begins its answer to a name that no topic can have.
const textTopicName = "Topic name is invalid: "

// textVersion is documented for every operation on links.
const textVersion = "The version of this API is not supported in the underlying Kafka cluster."
