// Command etcdfailover compares the failover times of real etcd with those of the protocols etcdraft and raft. It
// simulates each case of a measurement with the same settings, prints a table, and plots the distributions.
// make etcd-failover takes the measurement, and then runs:
//
//	go run ./cmd/internal/etcdfailover MEASUREMENTS.csv OUTPUT-FOLDER
package main

import (
	"errors"
	"fmt"
	"log"
	"math"
	"os"
	"path/filepath"

	"gonum.org/v1/gonum/stat"

	"lightcone/experiments/result"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: etcdfailover MEASUREMENTS.csv OUTPUT-FOLDER")
	}
	if err := compare(os.Args[1], os.Args[2]); err != nil {
		log.Fatal("etcdfailover: ", err)
	}
}

func compare(measurements, folder string) error {
	cases, err := readCases(measurements)
	if err != nil {
		return err
	}
	for _, c := range cases {
		if err := c.simulate(); err != nil {
			return err
		}
	}
	fmt.Print(table(cases))

	files, err := result.FigureFiles(plot(cases), "failover")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	for _, file := range files {
		if err := result.SaveFile(filepath.Join(folder, file.Name), file.Data); err != nil {
			return err
		}
	}
	var errs []error
	for _, c := range cases {
		for _, model := range c.simulated {
			errs = append(errs, c.check(model))
		}
	}
	return errors.Join(errs...)
}

// check prints a line if the real mean differs from that of a model by more than four
// standard errors. The models leave out disks and processors, so a difference alone is a result and not an error.
//
// It is an error if the means also differ by a quarter in a case with pre-vote. Without pre-vote, a few milliseconds
// of fsync can split many more votes, and no limit fits all machines.
func (c *comparison) check(model sample) error {
	measured := c.measured.milliseconds()
	mean := stat.Mean(measured, nil)
	predicted, deviation := stat.MeanStdDev(model.milliseconds(), nil)
	// The model's deviation is used for both samples, because a few kills estimate theirs badly.
	standardError := deviation * math.Sqrt(1/float64(len(measured))+1.0/seeds)
	difference := math.Abs(mean - predicted)
	if difference <= 4*standardError {
		return nil
	}
	fmt.Printf("%v: the means of real etcd and %s differ by %.1f standard errors\n", c.settings, model.source, difference/standardError)
	if c.settings.preVote && difference > predicted/4 {
		return fmt.Errorf("%v: the real mean is %.0f ms, want the %.0f ms of %s within 25%%; if the machine was busy, measure again", c.settings, mean, predicted, model.source)
	}
	return nil
}
