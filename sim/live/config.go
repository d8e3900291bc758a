package live

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"

	"lightcone/sim"
)

// Config describes one node of a cluster.
type Config struct {
	Cluster string     // a name that all nodes share; a peer or a directory of another cluster is refused
	Addrs   []string   // the host:port of every node by ID, including the clients
	Servers int        // as in sim.Config
	ID      sim.NodeID // this node

	// Dir is the directory for the node's durable state. [Dial] does not use it.
	Dir string
	// FirstStart says that the node has never run, and lets Run create its state. Without it, Run refuses a directory without
	// a state, since a server that has forgotten its votes can break its protocol. With it, Run refuses one that has a state.
	FirstStart bool

	// TLS has the node's certificate, and in RootCAs the authority that signs those of all nodes. A certificate must have the
	// node's ID as a DNS name, such as n0, and be valid for both servers and clients. Without TLS, all addresses must be
	// loopback addresses, and any program on the machine can pose as a node.
	TLS *tls.Config

	// Log receives the reasons for which connections end. nil means slog.Default.
	Log *slog.Logger
	// Note, if not nil, receives the process's notes, and must not block. A note does not wait for a write.
	Note func(any)
}

func (c *Config) validate() error {
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf("live: Config."+format, args...)) }
	if c.Cluster == "" || len(c.Cluster) > maxClusterName {
		bad("Cluster has %d bytes, want a name of 1 to %d", len(c.Cluster), maxClusterName)
	}
	if !c.has(c.ID) {
		bad("ID is %d, want an index of Addrs, which has %d entries", c.ID, len(c.Addrs))
	}
	if c.Servers < 0 || c.Servers > len(c.Addrs) {
		bad("Servers is %d, want 0 to %d", c.Servers, len(c.Addrs))
	}
	for i, addr := range c.Addrs {
		if parsed, _ := netip.ParseAddrPort(addr); c.TLS == nil && !parsed.Addr().IsLoopback() {
			bad("Addrs[%d] is %q, want a loopback address such as 127.0.0.1:7000, or Config.TLS", i, addr)
		}
		if first := slices.Index(c.Addrs, addr); first < i {
			bad("Addrs[%d] repeats Addrs[%d], want an address for each node", i, first)
		}
	}
	if c.TLS != nil && (c.TLS.RootCAs == nil || c.TLS.InsecureSkipVerify) {
		bad("TLS would trust nodes of other clusters, want RootCAs with the cluster's own authority, and no InsecureSkipVerify")
	}
	if c.TLS != nil && len(c.TLS.Certificates) == 0 && (c.TLS.GetCertificate == nil || c.TLS.GetClientCertificate == nil) {
		bad("TLS has no certificate, want one for the name %v in Certificates, or from both GetCertificate and GetClientCertificate", c.ID)
	}
	return errors.Join(errs...)
}

const maxClusterName = 200

func (c *Config) has(id sim.NodeID) bool { return id >= 0 && int(id) < len(c.Addrs) }

// mutualTLS returns the configuration for a connection with any peer.
func (c *Config) mutualTLS() *tls.Config {
	t := c.TLS.Clone()
	t.ClientAuth = tls.RequireAndVerifyClientCert
	t.ClientCAs = t.RootCAs
	t.MinVersion = tls.VersionTLS13
	t.SessionTicketsDisabled = true // the accepting side of a connection sends nothing
	return t
}
