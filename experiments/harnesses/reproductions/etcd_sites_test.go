//go:build linux

package reproductions

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

var siteLossFile = flag.String("site-losses", "", "measure how etcd survives the loss of a site, and write it to this JSON file")

const siteKills = 30

// A siteMeasurement is the file that cmd/internal/tools/etcdfailover reads. Its durations are in nanoseconds.
type siteMeasurement struct {
	siteLayout
	WithinSite time.Duration // the median round trip through a proxy that adds no delay
	Losses     []siteLoss
}

// A siteLayout is the settings of a cluster in several sites.
type siteLayout struct {
	Sites     []site
	Links     []link
	Lost      string // the site that has the leader, and is killed
	Fallback  string // the site that gets the leader after the loss
	Heartbeat time.Duration
	Election  time.Duration
	PreVote   bool
}

type site struct {
	Name    string
	Servers int
}

// A link joins two sites.
type link struct {
	From      string
	To        string
	RoundTrip time.Duration
	Measured  time.Duration // the median round trip through a proxy, whose timers fire a little late
}

// A siteLoss is one kill of all servers in the leader's site.
type siteLoss struct {
	Before map[string][]time.Duration // the latencies of the writes, by the client's site
	After  map[string][]time.Duration
	Outage time.Duration // from the kill until another server wins an election
	Terms  int           // more than 1 if an election failed
	Winner string        // the site of that server
	Sync   time.Duration // the mean time that the survivors took to sync their logs, over both periods of writes
	Load   float64       // the machine's load average over the last minute
}

// threeSites has etcd's default timeouts and pre-vote. etcd always checks its quorum.
func threeSites() siteLayout {
	return siteLayout{
		Sites: []site{{"east", 2}, {"central", 2}, {"west", 1}},
		Links: []link{
			{From: "east", To: "central", RoundTrip: 30 * time.Millisecond},
			{From: "central", To: "west", RoundTrip: 40 * time.Millisecond},
			{From: "east", To: "west", RoundTrip: 60 * time.Millisecond},
		},
		Lost:      "east",
		Fallback:  "central",
		Heartbeat: 100 * time.Millisecond,
		Election:  time.Second,
		PreVote:   true,
	}
}

// delay returns the time that a proxy adds in each direction between two sites, which is 0 within a site.
func (l siteLayout) delay(a, b string) time.Duration {
	for _, link := range l.Links {
		if link.From == a && link.To == b || link.From == b && link.To == a {
			return link.RoundTrip / 2
		}
	}
	return 0
}

// TestEtcdSiteLoss is a measurement, and shows no bug. Its file has the settings too, which cmd/internal/tools/etcdfailover
// gives to lightcone stress.
func TestEtcdSiteLoss(t *testing.T) {
	if *siteLossFile == "" {
		t.Skip("a measurement: make etcd-failover/sites")
	}
	m := siteMeasurement{siteLayout: threeSites()}
	cluster := newSiteCluster(t, m.siteLayout)
	m.WithinSite = measureRoundTrip(t, 0)
	for i, link := range m.Links {
		m.Links[i].Measured = measureRoundTrip(t, m.delay(link.From, link.To))
	}
	for i := range siteKills {
		loss := cluster.loseSite(t)
		t.Logf("kill %d: a server in %s won after %v", i+1, loss.Winner, loss.Outage)
		m.Losses = append(m.Losses, loss)
	}
	data, err := json.Marshal(m)
	check(t, err)
	check(t, os.WriteFile(*siteLossFile, data, 0o644))
}

// A siteCluster is an etcd cluster whose peers and clients reach each member through proxies.
type siteCluster struct {
	layout  siteLayout
	members etcdCluster
	places  map[*etcdMember]place
}

// A place is a member's site, and the ways to reach the member.
type place struct {
	site        string
	peerAddress string            // the member's own port for peers
	peerProxy   string            // the address that its peers dial
	clientURLs  map[string]string // by the client's site
}

func (p place) peerURL() string { return "http://" + p.peerProxy }

// newSiteCluster starts the proxies, but not the members.
func newSiteCluster(t *testing.T, layout siteLayout) *siteCluster {
	t.Helper()
	c := &siteCluster{layout: layout, places: map[*etcdMember]place{}}
	var peers []string
	for _, s := range layout.Sites {
		for i := range s.Servers {
			m := c.addMember(t, fmt.Sprint(s.Name, i), s.Name)
			peers = append(peers, m.name+"="+c.places[m].peerURL())
		}
	}
	for m, own := range c.places {
		m.args = append(m.args, "--initial-cluster", strings.Join(peers, ","))
		delays := map[string]time.Duration{}
		for _, other := range c.places {
			delays[other.peerURL()] = layout.delay(own.site, other.site)
		}
		startPeerProxy(t, own.peerProxy, own.peerAddress, delays)
	}
	return c
}

func (c *siteCluster) addMember(t *testing.T, name, site string) *etcdMember {
	t.Helper()
	m := newEtcdMember(t, name)
	p := place{
		site:        site,
		peerAddress: freeAddress(t),
		peerProxy:   freeAddress(t),
		clientURLs:  map[string]string{},
	}
	clientAddress := strings.TrimPrefix(m.clientURL, "http://")
	for _, from := range c.layout.Sites {
		delay := c.layout.delay(from.Name, site)
		p.clientURLs[from.Name] = "http://" + startDelayProxy(t, clientAddress, delay)
	}
	m.args = append(m.args,
		"--name", name,
		"--listen-peer-urls", "http://"+p.peerAddress,
		"--initial-advertise-peer-urls", p.peerURL(),
		"--heartbeat-interval", fmt.Sprint(c.layout.Heartbeat.Milliseconds()),
		"--election-timeout", fmt.Sprint(c.layout.Election.Milliseconds()),
		fmt.Sprint("--pre-vote=", c.layout.PreVote),
	)
	c.members = append(c.members, m)
	c.places[m] = p
	return m
}

// writePeriod is the time for which the clients run, before a kill and again after it.
const writePeriod = 3 * time.Second

// loseSite starts all members, moves the leader into a site, and kills that site. It leaves all members stopped.
func (c *siteCluster) loseSite(t *testing.T) siteLoss {
	t.Helper()
	c.start(t)
	lost, survivors := c.split(c.layout.Lost)
	leader, term := c.moveLeader(t, c.members, c.layout.Lost)
	syncsBefore := survivors.logSyncs(t)

	// The clients run until the kill, because their requests reset the followers' election timers, as heartbeats do.
	// The random part makes the kill equally likely at any time between two heartbeats.
	end := time.Now().Add(writePeriod + rand.N(c.layout.Heartbeat))
	clients := startClients(c.places[leader].clientURLs, end)
	time.Sleep(time.Until(end))
	killed := time.Now()
	lost.kill(t)

	var loss siteLoss
	loss.Before = clients.wait(t)
	next := survivors.awaitVictoryAfter(t, term)
	if next.at.Before(killed) {
		t.Fatal("the leader was deposed before the kill; if the machine was busy, measure again")
	}
	loss.Outage = next.at.Sub(killed)
	loss.Terms = next.term - term
	loss.Winner = c.places[next.winner].site

	// The latency depends on the leader's site, so that site must be the same after every kill.
	leader, _ = c.moveLeader(t, survivors, c.layout.Fallback)
	clients = startClients(c.places[leader].clientURLs, time.Now().Add(writePeriod))
	loss.After = clients.wait(t)
	loss.Sync = survivors.logSyncs(t).meanSince(syncsBefore)
	loss.Load = loadAverage(t)
	survivors.kill(t)
	return loss
}

// start starts all members, each at a random time within a tick. Votes split when members tick at about the same time,
// so kills are independent samples only if the survivors restart too.
func (c *siteCluster) start(t *testing.T) {
	t.Helper()
	for _, m := range c.members {
		time.Sleep(rand.N(c.layout.Heartbeat))
		m.start(t)
	}
	for _, m := range c.members {
		await(t, m.name+" to serve", m.serves)
	}
}

// split returns the members in a site, and the others.
func (c *siteCluster) split(site string) (inside, outside etcdCluster) {
	for _, m := range c.members {
		if c.places[m].site == site {
			inside = append(inside, m)
		} else {
			outside = append(outside, m)
		}
	}
	return inside, outside
}

// moveLeader returns once the running members agree on a leader in the site.
func (c *siteCluster) moveLeader(t *testing.T, running etcdCluster, site string) (leader *etcdMember, term int) {
	t.Helper()
	inside, _ := c.split(site)
	status := inside[0].call(t, "maintenance/status", etcdRequest{})
	transfer := etcdRequest{TargetID: status.Header.MemberID}
	await(t, "a leader in "+site, func() bool {
		leader, term = running.agreedLeader()
		if leader == nil {
			return false
		}
		if slices.Contains(inside, leader) {
			return true
		}
		// If the transfer fails, the next poll repeats it.
		_, _ = leader.post("maintenance/transfer-leadership", transfer, 2*c.layout.Election)
		return false
	})
	return leader, term
}

// kill signals all members before it waits for any, so that they fail together.
func (c etcdCluster) kill(t *testing.T) {
	t.Helper()
	for _, m := range c {
		check(t, m.cmd.Process.Kill())
	}
	for _, m := range c {
		m.stop(t, syscall.SIGKILL)
	}
}

// measureRoundTrip returns the median time that an echo takes through a proxy with the given delay.
func measureRoundTrip(t *testing.T, delay time.Duration) time.Duration {
	t.Helper()
	listener, err := net.Listen("tcp", freeAddress(t))
	check(t, err)
	defer listener.Close()
	client, err := net.Dial("tcp", startDelayProxy(t, listener.Addr().String(), delay))
	check(t, err)
	defer client.Close()
	check(t, client.SetDeadline(time.Now().Add(patience)))
	server, err := listener.Accept()
	check(t, err)
	defer server.Close()
	go io.Copy(server, server)

	times := make([]time.Duration, 51)
	message := []byte{0}
	for i := range times {
		sent := time.Now()
		_, err := client.Write(message)
		check(t, err)
		_, err = client.Read(message)
		check(t, err)
		times[i] = time.Since(sent)
	}
	slices.Sort(times)
	return times[len(times)/2]
}

func loadAverage(t *testing.T) float64 {
	t.Helper()
	text, err := os.ReadFile("/proc/loadavg")
	check(t, err)
	var load float64
	_, err = fmt.Sscan(string(text), &load)
	check(t, err)
	return load
}
