package fsm

// ReplaceMirrorTable makes [StepMirror] decide by t until restore is called. No other test may run meanwhile.
func ReplaceMirrorTable(t *Table) (restore func()) {
	original := mirrorTable
	mirrorTable = t
	return func() { mirrorTable = original }
}
