package live

import (
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func storedIn(t *testing.T, dir string) map[string]any {
	data, err := os.ReadFile(filepath.Join(dir, stateFile))
	require.NoError(t, err)
	values, err := valuesIn(data)
	require.NoError(t, err)
	return values
}

func TestOnlyMessagesAfterAWriteWaitForIt(t *testing.T) {
	cfg, _ := onLoopback(t, 1)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var got []string
	require.NoError(t, Run(ctx, cfg, handlers{
		init: func(env *sim.Env) {
			env.Send(0, "before")
			env.Persist("k", 1)
			env.Send(0, "after")
		},
		receive: func(env *sim.Env, _ sim.NodeID, m sim.Message) {
			if m == "before" {
				env.Barrier()
				env.Send(0, "barrier")
			}
			if got = append(got, fmt.Sprint(m, " ", env.Syncing(), " ", storedIn(t, cfg.Dir)["k"])); len(got) == 3 {
				stop()
			}
		},
	}))
	require.Equal(t, []string{"before true <nil>", "after false 1", "barrier false 1"}, got)
}

func TestRestartsKeepWritesAndCountIncarnations(t *testing.T) {
	cfg, _ := onLoopback(t, 1)
	var got []string
	random := map[uint64]bool{}
	for i := range 4 {
		cfg.FirstStart = i == 0
		require.NoError(t, runOnce(cfg, func(env *sim.Env) {
			previous, _ := env.Recall("n")
			_, hasOdd := env.Recall("odd")
			got = append(got, fmt.Sprint(env.Incarnation(), previous, hasOdd))
			random[env.Rand().Uint64()] = true
			env.Persist("n", i)
			env.Persist("odd", map[int]any{1: true}[i%2])
		}))
	}
	require.Equal(t, []string{"0 <nil> false", "1 0 false", "2 1 true", "3 2 false"}, got)
	require.Len(t, random, 4)
	for _, path := range []string{cfg.Dir, filepath.Join(cfg.Dir, stateFile)} {
		info, err := os.Stat(path)
		require.NoError(t, err)
		require.Zero(t, info.Mode().Perm()&0o077, path)
	}
}

func TestWrongDirectoriesAreRefused(t *testing.T) {
	cfg, _ := onLoopback(t, 2)
	nothing := func(*sim.Env) {}
	refuses := func(want string, change func(*Config)) {
		t.Helper()
		other := cfg
		change(&other)
		require.ErrorContains(t, runOnce(other, nothing), want)
	}
	refuses("has no state", func(c *Config) { c.FirstStart = false })
	refuses("has no state", func(c *Config) { c.FirstStart, c.Dir = false, t.TempDir() })
	require.NoError(t, runOnce(cfg, nothing))
	refuses("an earlier start", func(*Config) {})
	cfg.FirstStart = false
	refuses(`belongs to n0 of the cluster "test"`, func(c *Config) { c.ID = 1 })
	refuses(`belongs to n0 of the cluster "test"`, func(c *Config) { c.Cluster = "other" })
	started(t, cfg)
	refuses("in use", func(c *Config) { c.Addrs = []string{c.Addrs[1], c.Addrs[0]} })
	refuses("want a loopback address", func(c *Config) { c.Addrs = []string{"0.0.0.0:7000"} })
	refuses("want a loopback address", func(c *Config) { c.Addrs = []string{c.Addrs[1], "example.org:7000"} })
}

func TestMistakesOfTheProcessStopTheNode(t *testing.T) {
	type unregistered struct{ N int }
	for want, init := range map[string]func(*sim.Env){
		"oops":                           func(*sim.Env) { panic("oops") },
		"sending a live.unregistered to": func(env *sim.Env) { env.Send(1, unregistered{}) },
		`a live.unregistered under "k"`:  func(env *sim.Env) { env.Persist("k", unregistered{}) },
	} {
		cfg, _ := onLoopback(t, 2)
		require.ErrorContains(t, runOnce(cfg, init), want)
	}
}

func TestRunEndsAScript(t *testing.T) {
	cfg, _ := onLoopback(t, 1)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	hasEnded := false
	require.NoError(t, Run(ctx, cfg, sim.Script(func(l *sim.Line) {
		defer func() { hasEnded = true }()
		stop()
		l.Receive()
	})))
	require.True(t, hasEnded)
}

func TestANodeNeedsACertificateAsAClientToo(t *testing.T) {
	cfg, _ := onLoopback(t, 1)
	cfg.TLS = certified(1, "n0")
	own := &cfg.TLS.Certificates[0]
	cfg.TLS.Certificates = nil
	cfg.TLS.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return own, nil }
	require.ErrorContains(t, cfg.validate(), "GetClientCertificate")
	cfg.TLS.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return own, nil }
	require.NoError(t, cfg.validate())
}
