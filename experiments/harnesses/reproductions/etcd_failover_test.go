//go:build linux

package reproductions

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

var failoverFile = flag.String("failovers", "", "measure etcd's failover times, and write them to this CSV file")

// A failoverCase is the configuration of a cluster whose leader is killed again and again.
type failoverCase struct {
	servers   int
	heartbeat time.Duration
	election  time.Duration
	preVote   bool
	delay     time.Duration // one way, between any two servers
	kills     int
}

// The first two cases have etcd's defaults. In the third, the delay is a large part of the timeout, so votes split.
var failoverCases = []failoverCase{
	{servers: 3, heartbeat: 100 * time.Millisecond, election: time.Second, preVote: true, kills: 200},
	{servers: 5, heartbeat: 100 * time.Millisecond, election: time.Second, preVote: true, kills: 150},
	{servers: 5, heartbeat: 30 * time.Millisecond, election: 150 * time.Millisecond, delay: 40 * time.Millisecond, kills: 200},
}

// TestEtcdFailoverTimes is a measurement, and shows no bug. Each row of its file has the settings too, from which
// cmd/internal/tools/etcdfailover simulates the same cases.
func TestEtcdFailoverTimes(t *testing.T) {
	if *failoverFile == "" {
		t.Skip("a measurement: make etcd-failover")
	}
	file, err := os.Create(*failoverFile)
	check(t, err)
	t.Cleanup(func() { check(t, file.Close()) })
	_, err = fmt.Fprintln(file, "servers,heartbeat,election,pre-vote,delay,failover,terms,sync")
	check(t, err)

	for _, c := range failoverCases {
		t.Run(fmt.Sprintf("%d servers, timeout %v", c.servers, c.election), func(t *testing.T) {
			cluster := startEtcdCluster(t, c)
			t.Parallel() // only now, because builds and the choice of ports must not overlap
			for range c.kills {
				f := cluster.failOver(t)
				settings := fmt.Sprintf("%d,%v,%v,%t,%v", c.servers, c.heartbeat, c.election, c.preVote, c.delay)
				_, err := fmt.Fprintf(file, "%s,%v,%d,%v\n", settings, f.took, f.terms, f.sync)
				check(t, err)
			}
		})
	}
}

type etcdCluster []*etcdMember

func startEtcdCluster(t *testing.T, c failoverCase) etcdCluster {
	t.Helper()
	var cluster etcdCluster
	var peers []string
	for i := range c.servers {
		listened := freeAddress(t)
		advertised := listened
		if c.delay > 0 {
			advertised = startDelayProxy(t, listened, c.delay)
		}
		m := newEtcdMember(t, fmt.Sprint("etcd", i))
		m.args = append(m.args,
			"--name", m.name,
			"--listen-peer-urls", "http://"+listened,
			"--initial-advertise-peer-urls", "http://"+advertised,
			"--heartbeat-interval", fmt.Sprint(c.heartbeat.Milliseconds()),
			"--election-timeout", fmt.Sprint(c.election.Milliseconds()),
			fmt.Sprint("--pre-vote=", c.preVote),
		)
		cluster = append(cluster, m)
		peers = append(peers, m.name+"=http://"+advertised)
	}
	for _, m := range cluster {
		m.args = append(m.args, "--initial-cluster", strings.Join(peers, ","))
		m.start(t)
	}
	return cluster
}

// A failover lasts from the kill of a leader until its successor wins.
type failover struct {
	took  time.Duration
	terms int
	sync  time.Duration // the mean time that the other members took to sync their logs meanwhile
}

// failOver kills the leader of a healthy cluster, and restarts it once it has a successor.
func (c etcdCluster) failOver(t *testing.T) failover {
	t.Helper()
	for _, m := range c {
		await(t, m.name+" to serve", m.serves)
	}
	// The fixed part lets a restarted member connect to all peers. The random part is a whole number of heartbeat
	// intervals in every case, so the kill is equally likely at any time between two heartbeats.
	time.Sleep(400*time.Millisecond + rand.N(300*time.Millisecond))

	var leader *etcdMember
	var term int
	await(t, "all members to agree on a leader", func() bool {
		leader, term = c.agreedLeader()
		return leader != nil
	})
	survivors := slices.DeleteFunc(slices.Clone(c), func(m *etcdMember) bool { return m == leader })
	before := survivors.logSyncs(t)
	killed := time.Now()
	leader.stop(t, syscall.SIGKILL)

	next := c.awaitVictoryAfter(t, term)
	after := survivors.logSyncs(t)
	leader.start(t)

	// The winner and its voters have synced their votes, so the count has grown.
	return failover{
		took:  next.at.Sub(killed),
		terms: next.term - term,
		sync:  after.meanSince(before),
	}
}

// syncTotals are the number of syncs, and the time that they took together.
type syncTotals struct {
	count   float64
	seconds float64
}

// meanSince returns the mean time of the syncs since an earlier reading. There must have been at least one.
func (s syncTotals) meanSince(earlier syncTotals) time.Duration {
	seconds := (s.seconds - earlier.seconds) / (s.count - earlier.count)
	return time.Duration(seconds * float64(time.Second))
}

// logSyncs adds up the syncs of the members' write-ahead logs, from etcd's own metrics.
func (c etcdCluster) logSyncs(t *testing.T) syncTotals {
	t.Helper()
	var totals syncTotals
	for _, m := range c {
		metrics := m.metrics(t)
		totals.count += metricValue(t, metrics, "etcd_disk_wal_fsync_duration_seconds_count")
		totals.seconds += metricValue(t, metrics, "etcd_disk_wal_fsync_duration_seconds_sum")
	}
	return totals
}

// metrics returns the member's metrics, in Prometheus's text format.
func (m *etcdMember) metrics(t *testing.T) string {
	t.Helper()
	client := http.Client{Timeout: 10 * time.Second}
	response, err := client.Get(m.clientURL + "/metrics")
	check(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	check(t, err)
	return string(text)
}

func metricValue(t *testing.T, metrics, name string) float64 {
	t.Helper()
	_, rest, found := strings.Cut(metrics, "\n"+name+" ")
	if !found {
		t.Fatalf("etcd has no metric %s", name)
	}
	text, _, _ := strings.Cut(rest, "\n")
	value, err := strconv.ParseFloat(text, 64)
	check(t, err)
	return value
}

// agreedLeader returns nil unless all members have the same leader, term and commit index.
func (c etcdCluster) agreedLeader() (leader *etcdMember, term int) {
	var first etcdStatus
	for i, m := range c {
		response, err := m.post("maintenance/status", etcdRequest{}, time.Second)
		if i == 0 {
			first = response.etcdStatus
		}
		if err != nil || response.etcdStatus != first {
			return nil, 0
		}
		if response.Header.MemberID == response.Leader {
			leader = m
		}
	}
	return leader, first.Term
}

// A victory is a won election. Its time comes from the winner's log, so polling adds no error.
type victory struct {
	term   int
	at     time.Time
	winner *etcdMember
}

// awaitVictoryAfter waits until a member has won a term above the given one, and returns the first such victory.
func (c etcdCluster) awaitVictoryAfter(t *testing.T, term int) victory {
	t.Helper()
	var next victory
	await(t, "the next leader", func() bool {
		next = c.firstVictoryAfter(t, term)
		return next.term > 0
	})
	return next
}

// firstVictoryAfter returns the victory with the lowest term above the given one, or the zero victory.
func (c etcdCluster) firstVictoryAfter(t *testing.T, term int) victory {
	t.Helper()
	var first victory
	for _, m := range c {
		for line := range strings.Lines(m.log(t)) {
			v := parseVictory(t, line)
			if v.term > term && (first.term == 0 || v.term < first.term) {
				first = v
				first.winner = m
			}
		}
	}
	return first
}

// parseVictory returns the zero victory for any other line of the log, and for a line that is still being written.
func parseVictory(t *testing.T, line string) victory {
	t.Helper()
	const announcement = " became leader at term "
	if !strings.Contains(line, announcement) || !strings.HasSuffix(line, "\n") {
		return victory{}
	}
	var entry struct {
		Time    string `json:"ts"`
		Message string `json:"msg"`
	}
	check(t, json.Unmarshal([]byte(line), &entry))
	at, err := time.Parse("2006-01-02T15:04:05.999999Z0700", entry.Time)
	check(t, err)
	_, number, _ := strings.Cut(entry.Message, announcement)
	term, err := strconv.Atoi(number)
	check(t, err)
	return victory{term: term, at: at}
}
