package live

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"math/big"
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/raft"
	"lightcone/sim"
)

// The messages of keeper.
type (
	Put struct {
		Number  int
		Padding string
	}
	Get   struct{ ID int }
	Value struct{ ID, Number int }
)

func init() { Register(Put{}, Get{}, Value{}, raft.Types()) }

// keeper keeps the highest number that it was sent.
type keeper struct{ latest Put }

func (r *keeper) Init(env *sim.Env) {
	stored, _ := env.Recall("latest")
	r.latest, _ = stored.(Put)
}

func (r *keeper) Timeout(*sim.Env, any) {}

func (r *keeper) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case Put:
		if m.Number > r.latest.Number {
			r.latest = m
			env.Persist("latest", m)
		}
		env.Barrier()
		env.Send(from, Value{Number: r.latest.Number})
	case Get:
		env.Barrier()
		env.Send(from, Value{m.ID, r.latest.Number})
	}
}

func anyResponse(sim.Message) bool { return true }

// handlers is a process that is made of functions.
type handlers struct {
	init    func(*sim.Env)
	receive func(*sim.Env, sim.NodeID, sim.Message)
	timeout func(*sim.Env)
}

func (h handlers) Init(env *sim.Env)                                    { h.init(env) }
func (h handlers) Receive(env *sim.Env, from sim.NodeID, m sim.Message) { h.receive(env, from, m) }
func (h handlers) Timeout(env *sim.Env, _ any)                          { h.timeout(env) }

var quiet = slog.New(slog.DiscardHandler)

// logLines receives what a node logs.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	select {
	case l <- string(line):
	default:
	}
	return len(line), nil
}

func loggerOf(l logLines) *slog.Logger { return slog.New(slog.NewTextHandler(l, nil)) }

// onLoopback returns the configuration of a new n0.
func onLoopback(t *testing.T, nodes int) (Config, logLines) {
	if _, err := lockDir(t.TempDir()); err != nil {
		t.Skip(err)
	}
	log := make(logLines, 100)
	cfg := Config{Cluster: "test", Dir: filepath.Join(t.TempDir(), "n0"), FirstStart: true, Log: loggerOf(log)}
	for range nodes {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		defer l.Close()
		cfg.Addrs = append(cfg.Addrs, l.Addr().String())
	}
	return cfg, log
}

// started runs a keeper until the test ends, and returns once it has started.
func started(t *testing.T, cfg Config) {
	isUp := make(chan struct{})
	ended := make(chan error, 1)
	r := &keeper{}
	p := handlers{init: func(env *sim.Env) { r.Init(env); close(isUp) }, receive: r.Receive}
	go func() { ended <- Run(t.Context(), cfg, p) }()
	select {
	case <-isUp:
		t.Cleanup(func() { require.NoError(t, <-ended) })
	case err := <-ended:
		t.Fatal(err)
	}
}

// runOnce runs a node until the writes of its Init are durable.
func runOnce(cfg Config, init func(*sim.Env)) error {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	return Run(ctx, cfg, handlers{
		init:    func(env *sim.Env) { init(env); env.Send(env.ID(), "done") },
		receive: func(*sim.Env, sim.NodeID, sim.Message) { stop() },
	})
}

// certified returns the configuration of a node with a certificate for some name. The number selects the authority.
func certified(authority byte, name string) *tls.Config {
	sign := func(template, parent *x509.Certificate, key, parentKey ed25519.PrivateKey) *x509.Certificate {
		template.SerialNumber = big.NewInt(1)
		template.NotAfter = time.Unix(1<<33, 0)
		der, _ := x509.CreateCertificate(nil, template, parent, key.Public(), parentKey)
		signed, _ := x509.ParseCertificate(der)
		return signed
	}
	keyOf := func(seed string) ed25519.PrivateKey {
		return ed25519.NewKeyFromSeed(append([]byte(seed), make([]byte, ed25519.SeedSize-len(seed))...))
	}
	rootKey, key := keyOf(string(authority)), keyOf(name)
	root := &x509.Certificate{IsCA: true, BasicConstraintsValid: true}
	root.Subject.CommonName = "authority"
	root = sign(root, root, rootKey, rootKey)
	leaf := sign(&x509.Certificate{DNSNames: []string{name}}, root, key, rootKey)
	roots := x509.NewCertPool()
	roots.AddCert(root)
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{leaf.Raw}, PrivateKey: key}}, RootCAs: roots}
}
