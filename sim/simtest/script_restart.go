package simtest

import (
	"errors"
	"fmt"
	"strings"

	"lightcone/sim"
)

// restart reads NODE [with writes | without writes], crashes that node, and recovers it at once. The messages that
// its Init sends to itself arrive before the next command.
func (s *script) restart(args []string) error {
	if len(args) == 0 {
		return errors.New("restart needs a node")
	}
	id, err := s.node(args[0])
	if err != nil {
		return err
	}
	if err := s.startNodes(); err != nil {
		return err
	}
	if !s.world.View().Up(id) {
		return fmt.Errorf("%v is down; use recover %[1]v", id)
	}
	fate, err := s.fateOfWrites(id, strings.Join(args[1:], " "))
	if err != nil {
		return err
	}
	s.disk.fate = &fate
	err = s.act(sim.Crash{Node: id})
	s.disk.fate = nil
	if err != nil {
		return err
	}
	if err := s.act(sim.Recover{Node: id}); err != nil {
		return err
	}
	if s.hasProcessors { // such a world cannot be steered
		return nil
	}
	return s.deliverOwnMessages()
}

// fateOfWrites reads what a restart does to a node's unfinished writes. A script must say so if there are any, since either
// default would silently make it another schedule than its author meant.
func (s *script) fateOfWrites(id sim.NodeID, choice string) (sim.WriteFate, error) {
	hasWrites := s.world.View().Unsynced(id) > 0
	switch {
	case choice == "with writes":
		return sim.WriteKept, nil
	case choice == "without writes" && s.disk.Disk == nil:
		return 0, fmt.Errorf("%v can lose no write, since writes are durable at once; set Config.Disk in Setup, for example to a sim.LatentDisk", id)
	case choice == "without writes", choice == "" && !hasWrites:
		return sim.WriteGone, nil
	case choice == "":
		return 0, fmt.Errorf(`%v has unfinished writes; add "with writes" or "without writes"`, id)
	}
	return 0, fmt.Errorf(`restart %v %s, want "with writes" or "without writes" after the node`, id, choice)
}

// fateOnDemand is a disk on which a restart decides the fate of the unfinished writes. It delegates all else.
type fateOnDemand struct {
	sim.Disk                // nil if writes are durable at once; the world then has no disk
	fate     *sim.WriteFate // nil except during a restart
}

func newFateOnDemand(rest sim.Disk) *fateOnDemand {
	if c, ok := rest.(sim.DiskCloner); ok {
		rest = c.CloneDisk()
	}
	return &fateOnDemand{Disk: rest}
}

func (d *fateOnDemand) Fate(node sim.NodeID, key string, value any, r *sim.Rand) sim.WriteFate {
	if d.fate != nil {
		return *d.fate
	}
	return d.Disk.Fate(node, key, value, r)
}

func (d *fateOnDemand) Syncs() sim.SyncMode {
	if syncing, ok := d.Disk.(sim.SyncingDisk); ok {
		return syncing.Syncs()
	}
	return sim.SyncParallel
}
