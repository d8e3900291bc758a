//go:build linux

package tests

import (
	"fmt"
	"path/filepath"
)

// atLaunch returns the start of a line of the shell that counts the simulated processes in the file launches, and runs an
// action before the n-th starts. A test can so end a budget at an exact run of real code.
func (p *project) atLaunch(n int, action string) string {
	p.write("launches", "")
	p.write("launch.sh", fmt.Sprintf(`(
	cd '%s'
	PATH=/usr/bin:/bin
	echo >> launches
	if [ $(wc -l < launches) = %d ]; then %s; fi
) < /dev/null > /dev/null 2>&1
exec "$@"
`, p.dir, n, action))
	return fmt.Sprintf("export LIGHTCONE_EXEC='/bin/sh %s'; ", filepath.Join(p.dir, "launch.sh"))
}

// launches returns the number of simulated processes since the last call of atLaunch.
func (p *project) launches() int { return len(p.read("launches")) }

// launchesOf returns the number of simulated processes that a command starts.
func (p *project) launchesOf(code int, line string) int {
	p.t.Helper()
	p.run(code, p.atLaunch(0, ":")+line)
	return p.launches()
}
