package program

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestReasonIsTheLastLineThatExplainsAnExit(t *testing.T) {
	const exit = sim.Time(10 * time.Second)
	line := func(before time.Duration, text string) Output { return Output{exit.Add(-before), []byte(text + "\n")} }
	for want, writes := range map[string][]Output{
		"the log is torn": {line(time.Second, "the log is torn"), line(time.Second, "shutting down"), line(0, "exits: exit status 0")},
		"cannot rejoin":   {line(5*time.Second, "cannot rejoin"), line(0, "failpoint: delay\n    main.run at main.go:7")},
		"":                {line(5*time.Second, "serving")},
	} {
		log := nodeLog{writes: writes}
		require.Equal(t, want, Reason(log.since(0), exit))
		require.NotContains(t, log.last()[len(log.last())-1], "main.run")
	}
}

func TestCauseLeavesOutHowAPeerWentAway(t *testing.T) {
	refused := CauseOf("join: dial tcp 10.0.0.1:80: connect: connection refused", nil)
	require.Equal(t, refused, CauseOf(`join: Get "http://b/": EOF`, nil))
	require.NotEqual(t, refused, CauseOf("join: unknown cluster", nil))
	require.Equal(t, CauseOf("open /data/x.sst: torn", nil), CauseOf("open /data/y.sst: torn", nil))
}
