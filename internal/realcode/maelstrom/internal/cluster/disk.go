package cluster

import (
	"errors"
	"io/fs"
	"os"

	"lightcone/sim"
)

// diskFault applies the faults that replace a whole disk to a node's working directory. The world reports each of them
// as an event with the action's text. stop ends a node's program.
func (c *State) diskFault(id sim.NodeID, action sim.Action, stop func(sim.NodeID)) error {
	_, backUp := action.(sim.Backup)
	_, restore := action.(sim.OldDisk)
	_, lose := action.(sim.LoseDisk)
	if !backUp && !restore && !lose {
		return nil
	}
	dir, err := c.workingDir(id)
	if err != nil {
		return err
	}
	backup := dir + ".backup"
	if backUp {
		return replaceDir(backup, dir)
	}
	stop(id) // the crash follows this event, and the program must not write in between
	if restore {
		return replaceDir(dir, backup)
	}
	return os.RemoveAll(dir)
}

// replaceDir makes dir a copy of source, or removes it if there is no source.
func replaceDir(dir, source string) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	if _, err := os.Stat(source); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return os.CopyFS(dir, os.DirFS(source))
}
