package quorumstaleness

import (
	"fmt"
	"time"

	"lightcone/experiments/result"
	"lightcone/sim/check"
)

// The amount of simulation per point. The runs are independent, so their variance gives the standard error of the mean.
const (
	staleWorlds = 20
	staleTime   = 12 * time.Second
	modelOps    = 60_000
	drawStale   = 0x7374616c65 // "stale"
	servedTime  = 20_000 * time.Second
	servedUp    = 900 * time.Second
	servedDown  = 100 * time.Second
	servedThink = 200 * time.Second

	contendedTime     = 2 * time.Second
	contendingClients = 5
)

// The metrics for each choice of R and W.
const (
	stale = iota // fraction of reads
	readMean
	readTail // 99th percentile
	writeMean
	writeTail
	readable // fraction of operations, without retries
	writable
	measured
)

var measureNames = [measured]string{"stale reads", "read mean", "read p99", "write mean", "write p99", "reads served", "writes served"}

// quorums holds the results for one choice of R and W.
type quorums struct {
	r, w      int
	worlds    int
	is        [measured]result.Measure
	unordered int // the number of multi-client histories that are not linearizable
	witness   *check.Witness
}

func (q *quorums) name() string { return fmt.Sprintf("R=%d W=%d", q.r, q.w) }
