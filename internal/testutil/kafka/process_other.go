//go:build !linux

package kafka

import "syscall"

func endWithParent() *syscall.SysProcAttr { return nil }
