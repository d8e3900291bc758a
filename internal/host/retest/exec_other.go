//go:build !unix

package retest

import (
	"os"
	"os/exec"
	"os/signal"
)

// replaceProcess runs a binary as a child, and exits with its status.
func replaceProcess(binary string, args []string) error {
	cmd := exec.Command(binary, args...)
	cmd.Env = environment
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	signal.Notify(make(chan os.Signal, 1), os.Interrupt) // the child gets Ctrl-C too, and needs time to report
	err := cmd.Run()
	if cmd.ProcessState != nil {
		os.Exit(cmd.ProcessState.ExitCode())
	}
	return err
}
