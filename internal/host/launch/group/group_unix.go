//go:build unix

package group

import (
	"fmt"
	"os"
	"slices"
	"syscall"

	"lightcone/internal/host"
	"lightcone/internal/host/launch"
)

// Group is a process and all that it has started.
type Group struct {
	leader *os.Process
	reaper *reaper
}

// gateScript becomes the program once it has read a line from descriptor 3. A group's ID is known only after the start,
// and the program must not run before the reaper has that ID. If this process dies in between, the script just exits.
const gateScript = `read -r _ <&3 && exec "$@" 3<&-`

// Start starts a command in a new group. If the program cannot be executed, the process exits with status 126 or 127, as a
// shell does. The caller must call Close.
func Start(c launch.Command, stdin, stdout, stderr *os.File) (*Group, error) {
	active.RLock()
	defer active.RUnlock()
	r, err := startReaper()
	if err != nil {
		return nil, err
	}
	childEnd, gate, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer childEnd.Close()
	defer gate.Close()
	c.Argv = shell(gateScript, c.Argv...)
	leader, err := spawnLeader(c, stdin, stdout, stderr, childEnd)
	if err != nil {
		return nil, err
	}
	fmt.Fprintln(r.list, "+", leader.Pid)
	fmt.Fprintln(gate)
	return &Group{leader: leader, reaper: r}, nil
}

// shell returns the words that run a script.
func shell(script string, args ...string) []string {
	return slices.Concat([]string{"/bin/sh", "-c", script, "sh"}, args)
}

// spawnLeader starts a process in a group of its own, which Ctrl-C does not reach.
func spawnLeader(c launch.Command, files ...*os.File) (*os.Process, error) {
	return launch.Spawn(c, files, &syscall.SysProcAttr{Setpgid: true})
}

// Close kills the group, and returns how its first process has ended, or nil if that is unknown. Call it once.
func (g *Group) Close() *os.ProcessState {
	active.RLock()
	defer active.RUnlock()
	g.signal(syscall.SIGKILL)
	fmt.Fprintln(g.reaper.list, "-", g.leader.Pid) // before Wait frees the ID for another group
	state, _ := g.leader.Wait()
	return state
}

// Suspend stops the group's processes, or lets them continue.
func (g *Group) Suspend(stop bool) {
	if stop {
		g.signal(syscall.SIGSTOP)
	} else {
		g.signal(syscall.SIGCONT)
	}
}

// Usage returns what the group's processes have used; see [launch.GroupUsage].
func (g *Group) Usage() host.Usage { return launch.GroupUsage(g.leader.Pid) }

func (g *Group) signal(s syscall.Signal) {
	_ = syscall.Kill(-g.leader.Pid, s) // the group may have ended
}
