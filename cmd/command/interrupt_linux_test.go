package command

import (
	"os"
	"runtime"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
)

// An interrupt is ignored while results are being saved, so no file is left half written.
func TestSavingIsNotInterrupted(t *testing.T) {
	// A signal to the calling thread arrives before the call returns. One to the process could reach a later test.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	saved := false
	require.NoError(t, cli.Uninterrupted(func() error {
		err := syscall.Tgkill(os.Getpid(), syscall.Gettid(), syscall.SIGINT)
		saved = true
		return err
	}))
	require.True(t, saved)
}
