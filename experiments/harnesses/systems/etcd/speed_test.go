package etcd

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"lightcone/sim/clustertest"
)

// TestSpeedOfPrograms runs one cluster in one process and as three programs, and prints the CPU time of each.
func TestSpeedOfPrograms(t *testing.T) {
	var shared, programs time.Duration
	t.Run("build", func(t *testing.T) { clustertest.RunN(t, 1, addPrograms) })
	t.Run("shared", func(t *testing.T) { shared = cpuTimeOf(t, addNodes) })
	t.Run("programs", func(t *testing.T) { programs = cpuTimeOf(t, addPrograms) })
	t.Logf("CPU time in one process: %v; as programs: %v; relative speed: %.2f", shared, programs, shared.Seconds()/programs.Seconds())
}

func cpuTimeOf(t *testing.T, setup func(*clustertest.Cluster)) time.Duration {
	used := func() time.Duration {
		var usage syscall.Rusage
		syscall.Getrusage(syscall.RUSAGE_CHILDREN, &usage)
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	before := used()
	clustertest.RunN(t, 4, setup)
	return (used() - before).Round(time.Millisecond)
}

func addPrograms(c *clustertest.Cluster) {
	for _, name := range members {
		c.Program(name, clustertest.Program{Package: "go.etcd.io/etcd/server/v3@v3.7.5", Args: []string{
			"--name=" + name,
			"--listen-peer-urls=http://0.0.0.0:2380",
			"--listen-client-urls=http://0.0.0.0:2379",
			fmt.Sprintf("--initial-advertise-peer-urls=http://%s:2380", name),
			fmt.Sprintf("--advertise-client-urls=http://%s:2379", name),
			"--initial-cluster=e1=http://e1:2380,e2=http://e2:2380,e3=http://e3:2380",
		}})
	}
	c.Client("client", writeAndReadBack)
}
