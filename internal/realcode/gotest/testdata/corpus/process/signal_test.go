package process

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"testing"
)

func TestSignalToSelfReachesChannel(t *testing.T) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGHUP)
	defer signal.Stop(signals)

	self, err := os.FindProcess(os.Getpid())
	if err != nil {
		t.Fatal(err)
	}
	if err := self.Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	if got := <-signals; got != syscall.SIGHUP {
		t.Errorf("received %v, want %v", got, syscall.SIGHUP)
	}
}

func TestSignalCancelsContext(t *testing.T) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := syscall.Kill(os.Getpid(), syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	<-ctx.Done()
}

func TestIgnoredSignalLeavesProcessRunning(t *testing.T) {
	signal.Ignore(syscall.SIGHUP)
	defer signal.Reset(syscall.SIGHUP)
	if !signal.Ignored(syscall.SIGHUP) {
		t.Error("the signal is not ignored")
	}
	if err := syscall.Kill(os.Getpid(), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
}
