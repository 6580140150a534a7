package store

// DecodeCounter returns the numbers in the record of a counter.
func DecodeCounter(record []byte) (total, live int, err error) {
	c, _, err := decodeCounter(record)
	return c.total, c.live, err
}
