package results

import (
	"net"
	"os"
	"syscall"
	"testing"
	"time"
)

// The tests in this file run only in the simulation.
func simulated(t *testing.T) {
	if name, _ := os.Hostname(); name != "lightcone" {
		t.Skip("it would use the real machine")
	}
}

func TestLinuxHidesRealSys(t *testing.T) {
	simulated(t)
	if entries, _ := os.ReadDir("/sys"); len(entries) > 0 {
		t.Errorf("/sys has %v", entries)
	}
}

func TestLinuxSealsKernelFolders(t *testing.T) {
	simulated(t)
	for _, err := range []error{os.Mkdir("/proc/new", 0o755), os.WriteFile("/proc/self/new", nil, 0o644), os.Remove("/proc/meminfo")} {
		if err == nil {
			t.Error("/proc has changed")
		}
	}
}

func TestLinuxHasNoPathForRemovedFolder(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	os.Remove(dir)
	if name, err := syscall.Getwd(); err != syscall.ENOENT {
		t.Errorf("got %q and %v", name, err)
	}
}

func TestLinuxInputIsNull(t *testing.T) {
	if info, _ := os.Stdin.Stat(); info.Mode()&os.ModeCharDevice == 0 {
		t.Errorf("got %v", info.Mode())
	}
}

func TestLinuxParentIsAlive(t *testing.T) {
	if err := syscall.Kill(os.Getppid(), 0); err != nil {
		t.Error(err)
	}
}

func TestLinuxEmptyWriteNeedsNoRoom(t *testing.T) {
	simulated(t)
	l, _ := net.Listen("tcp", "127.0.0.1:0")
	c, _ := net.Dial("tcp", l.Addr().String())
	c.SetWriteDeadline(time.Now().Add(time.Second))
	c.Write(make([]byte, 8<<20))
	c.SetWriteDeadline(time.Time{})
	if _, err := c.Write(nil); err != nil {
		t.Error(err)
	}
}

func TestUnknownFlag(t *testing.T) {
	const oPath = 0x200000
	syscall.Open(".", oPath, 0)
}
