package command

import (
	"errors"
	"os"
	"os/signal"
	"syscall"
)

// printThenSave prints findings before it saves them, so that a full disk loses only files. A reader that has gone away, as
// in lightcone hunt | head, must not cost the files either.
func printThenSave(print, save func() error) error {
	broken := make(chan os.Signal, 1)
	signal.Notify(broken, syscall.SIGPIPE)
	defer signal.Stop(broken)
	return errors.Join(print(), save())
}
