//go:build !linux

package clustertest

import (
	"syscall"
	"time"
)

// Workers run only on Linux. These let the package compile elsewhere, so that Run can say so.

func cpuTime() time.Duration { return 0 }

func workerAttributes() *syscall.SysProcAttr { return nil }
