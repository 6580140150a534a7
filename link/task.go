package link

import "slices"

// TaskName is task_name, one of the background tasks of a link. The specification
// allows any string; servers send these four (observed). Unknown
// values survive reading. The empty value is invalid.
type TaskName string

// The tasks of a link.
const (
	TaskConsumerOffsetSync TaskName = "ConsumerOffsetSync"
	TaskACLSync            TaskName = "AclSync"
	TaskAutoCreateMirror   TaskName = "AutoCreateMirror"
	TaskTopicConfigsSync   TaskName = "TopicConfigsSync"
)

// TaskNames lists the known tasks.
func TaskNames() []TaskName {
	return []TaskName{TaskConsumerOffsetSync, TaskAutoCreateMirror, TaskACLSync, TaskTopicConfigsSync}
}

// Known reports whether this package knows n.
func (n TaskName) Known() bool { return slices.Contains(TaskNames(), n) }

// TaskState is the state of a link's task. Unknown values survive reading.
// The empty value is invalid.
type TaskState string

// The task states of the API.
const (
	TaskUnknown         TaskState = "UNKNOWN"
	TaskActive          TaskState = "ACTIVE"
	TaskInError         TaskState = "IN_ERROR"
	TaskNotConfigured   TaskState = "NOT_CONFIGURED"
	TaskLinkFailed      TaskState = "LINK_FAILED"
	TaskLinkUnavailable TaskState = "LINK_UNAVAILABLE"
	TaskLinkPaused      TaskState = "LINK_PAUSED"
)

// taskStates lists the known task states.
func taskStates() []TaskState {
	return []TaskState{
		TaskUnknown, TaskActive, TaskInError, TaskNotConfigured,
		TaskLinkFailed, TaskLinkUnavailable, TaskLinkPaused,
	}
}

// Known reports whether this package knows s.
func (s TaskState) Known() bool { return slices.Contains(taskStates(), s) }

// TaskErrorCode is the reason why a task is in error, or why a mirror topic stays in a
// pending status. Unknown values are kept as they are.
type TaskErrorCode string

// The task error codes of the API.
const (
	TaskErrorUnknown              TaskErrorCode = "UNKNOWN"
	TaskNoError                   TaskErrorCode = "NO_ERROR"
	TaskInternalError             TaskErrorCode = "INTERNAL_ERROR"
	TaskAuthenticationError       TaskErrorCode = "AUTHENTICATION_ERROR"
	TaskBrokerAuthenticationError TaskErrorCode = "BROKER_AUTHENTICATION_ERROR"
	TaskMisconfigurationError     TaskErrorCode = "MISCONFIGURATION_ERROR"
	TaskRemoteLinkNotFound        TaskErrorCode = "REMOTE_LINK_NOT_FOUND_ERROR"
	TaskLinkNotFound              TaskErrorCode = "LINK_NOT_FOUND_ERROR"
	TaskConsumerGroupInUse        TaskErrorCode = "CONSUMER_GROUP_IN_USE_ERROR"
	TaskAuthorizationError        TaskErrorCode = "AUTHORIZATION_ERROR"
	TaskBrokerAuthorizationError  TaskErrorCode = "BROKER_AUTHORIZATION_ERROR"
	TaskSecurityDisabled          TaskErrorCode = "SECURITY_DISABLED_ERROR"
	TaskTopicExists               TaskErrorCode = "TOPIC_EXISTS_ERROR"
	TaskPolicyViolation           TaskErrorCode = "POLICY_VIOLATION_ERROR"
	TaskLinkCoordinatorNotEnabled TaskErrorCode = "LINK_COORDINATOR_NOT_ENABLED_ERROR"
	TaskACLLimitExceeded          TaskErrorCode = "ACL_LIMIT_EXCEEDED"
	TaskRemoteMirrorNotFound      TaskErrorCode = "REMOTE_MIRROR_NOT_FOUND_ERROR"
	TaskUnknownTopicOrPartition   TaskErrorCode = "UNKNOWN_TOPIC_OR_PARTITION_ERROR"
	TaskInvalidTopic              TaskErrorCode = "INVALID_TOPIC"
	TaskSuppressedErrors          TaskErrorCode = "SUPPRESSED_ERRORS"
	TaskInvalidRequest            TaskErrorCode = "INVALID_REQUEST_ERROR"
)

// taskErrorCodes lists the known task error codes.
func taskErrorCodes() []TaskErrorCode {
	return []TaskErrorCode{
		TaskErrorUnknown, TaskNoError, TaskInternalError, TaskAuthenticationError,
		TaskBrokerAuthenticationError, TaskMisconfigurationError, TaskRemoteLinkNotFound,
		TaskLinkNotFound, TaskConsumerGroupInUse, TaskAuthorizationError,
		TaskBrokerAuthorizationError, TaskSecurityDisabled, TaskTopicExists,
		TaskPolicyViolation, TaskLinkCoordinatorNotEnabled, TaskACLLimitExceeded,
		TaskRemoteMirrorNotFound, TaskUnknownTopicOrPartition, TaskInvalidTopic,
		TaskSuppressedErrors, TaskInvalidRequest,
	}
}

// Known reports whether this package knows c.
func (c TaskErrorCode) Known() bool { return slices.Contains(taskErrorCodes(), c) }

// ConfigSource is the source of a config value in an answer. Unknown values survive
// reading.
type ConfigSource string

// The sources of link configs.
const (
	SourceDynamicClusterLink ConfigSource = "DYNAMIC_CLUSTER_LINK_CONFIG"
	SourceDefault            ConfigSource = "DEFAULT_CONFIG"
	SourceUnknown            ConfigSource = "UNKNOWN"
)

// configSources lists the known sources, including those of topic and broker configs.
func configSources() []ConfigSource {
	return []ConfigSource{
		SourceDynamicClusterLink, "DYNAMIC_TOPIC_CONFIG", "DYNAMIC_BROKER_LOGGER_CONFIG",
		"DYNAMIC_BROKER_CONFIG", "DYNAMIC_DEFAULT_BROKER_CONFIG", "DYNAMIC_GROUP_CONFIG",
		"STATIC_BROKER_CONFIG", SourceDefault, SourceUnknown,
	}
}

// Known reports whether this package knows s.
func (s ConfigSource) Known() bool { return slices.Contains(configSources(), s) }
