package queueing

import (
	"errors"
	"fmt"
	"math"
)

// Station is one queue in an open network.
type Station struct {
	Outside float64   // the external arrival rate
	Time    float64   // the mean of its exponential service time
	Servers int       // 0 means 1
	Next    []float64 // the probability that a request goes on to station 0, 1, ...; otherwise it leaves the network
}

// Jackson solves the traffic equations of a network and returns an equivalent queue for each station. By the product
// form, the numbers of requests at the stations are independent, and each is distributed as in its queue (Jackson,
// Networks of Waiting Lines, Operations Research 5(4), 1957; section 4.8).
func Jackson(stations []Station) ([]MMC, error) {
	n := len(stations)
	rows := make([][]float64, n) // I - transpose(P), with the external arrivals as the last column
	for i, s := range stations {
		rows[i] = make([]float64, n+1)
		rows[i][i], rows[i][n] = 1, s.Outside
	}
	for i, s := range stations {
		if !s.routes(n) {
			return nil, fmt.Errorf("queueing: Next of station %d is %v, want at most %d probabilities that add up to 1 or less", i, s.Next, n)
		}
		for j, p := range s.Next {
			rows[j][i] -= p
		}
	}
	if !eliminate(rows) {
		return nil, errors.New("queueing: the network has stations that requests never leave, want an exit path from every station")
	}
	queues := make([]MMC, n)
	for i, s := range stations {
		queues[i] = MMC{Rate: rows[i][n] / rows[i][i], Time: s.Time, Servers: s.Servers}
	}
	return queues, nil
}

const rounding = 1e-12

// routes reports whether Next is valid for a network of n stations.
func (s Station) routes(n int) bool {
	sum, lowest := 0.0, 0.0
	for _, p := range s.Next {
		sum, lowest = sum+p, min(lowest, p)
	}
	return len(s.Next) <= n && lowest == 0 && sum <= 1+rounding
}

// eliminate diagonalizes the rows, and returns false if they are singular. The matrix is column diagonally dominant, so
// no pivoting is needed.
func eliminate(rows [][]float64) bool {
	for i, pivot := range rows {
		if math.Abs(pivot[i]) < rounding {
			return false
		}
		for j, row := range rows {
			if j == i {
				continue
			}
			factor := row[i] / pivot[i]
			for k := range row {
				row[k] -= float64(factor * pivot[k])
			}
		}
	}
	return true
}
