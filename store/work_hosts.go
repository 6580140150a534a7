package store

func (s hostSeam) Process() string { return s.c.roster.Process() }

func (s hostSeam) OtherHosts() map[string]string { return s.c.roster.OtherHosts() }
