package hostcall

// MissingField is the error for a description of a topic that lacks a field. It says what the server must do, such as
// "set TopicInfo.ID". The text is the library's own, so the other cluster and its clients may see it.
type MissingField string

func (m MissingField) Error() string { return string(m) }
