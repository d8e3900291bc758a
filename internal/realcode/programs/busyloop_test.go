package programs_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNoteNamesABusyLoop(t *testing.T) {
	require.NotContains(t, strings.Join(execute(t).Notes(), "\n"), "busy loop")
	for kind, function := range map[string]string{"clock": "pollClock", "nap": "nap"} {
		notes := strings.Join(execute(t, "programs.db.env.POLL="+kind).Notes(), "\n")
		require.Regexp(t, `busy loop .* on db, the goroutine started at poll.go:\d+, in `+function+` at poll.go:\d+`, notes)
	}
}
