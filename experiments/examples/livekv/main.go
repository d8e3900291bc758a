// Command livekv is one node of a replicated key-value store: the Raft that lightcone simulates, as a real process with an HTTP
// front. README.md starts three of them.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"path/filepath"

	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/live"
)

const servers = 3

func init() { live.Register(raft.Types()) }

func main() {
	id := flag.Int("id", 0, "the node: 0, 1 or 2")
	isNew := flag.Bool("new", false, "the node has never run")
	dir := flag.String("dir", "out/livekv", "the parent of the nodes' directories")
	port := flag.Int("port", 8000, "the first of the cluster's nine ports; node N serves HTTP on this one plus N")
	flag.Parse()
	if *id < 0 || *id >= servers || flag.NArg() > 0 {
		log.Fatal("want -id 0, 1 or 2, and no other argument")
	}
	addr := func(offset int) string { return fmt.Sprint("127.0.0.1:", *port+offset) }
	cfg := live.Config{Cluster: "livekv", Servers: servers, ID: sim.NodeID(*id), FirstStart: *isNew}
	cfg.Dir = filepath.Join(*dir, cfg.ID.String())
	for node := range 2 * servers { // each front is a client node
		cfg.Addrs = append(cfg.Addrs, addr(servers+node))
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := serve(ctx, cfg, addr(*id)); err != nil {
		log.Fatal(err)
	}
}

// serve runs a server and its HTTP front.
func serve(ctx context.Context, cfg live.Config, httpAddr string) error {
	front := cfg
	front.ID += servers
	c, err := dial(front)
	if err != nil {
		return err
	}
	defer c.Close()
	listener, err := net.Listen("tcp", httpAddr)
	if err != nil {
		return err
	}
	web := newFront(c)
	go web.Serve(listener)
	return errors.Join(runServer(ctx, cfg), web.Close())
}

func runServer(ctx context.Context, cfg live.Config) error {
	server, err := raft.New(raft.Config{Servers: servers, PreVote: true, CheckQuorum: true, SnapshotBytes: 2 << 20, SnapshotChunk: 256 << 10})
	if err != nil {
		return err
	}
	return live.Run(ctx, cfg, server)
}
