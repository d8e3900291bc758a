//go:build !linux

package live

import "os"

func syncData(f *os.File) error { return f.Sync() }
