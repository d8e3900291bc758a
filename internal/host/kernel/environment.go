package kernel

import (
	"regexp"
	"slices"
	"strings"
)

// ofMachine matches the variables that describe the machine that runs the test, its user or its worker process.
var ofMachine = regexp.MustCompile(`^(HOME|USER|LOGNAME|HOSTNAME|SHELL|PATH|PWD|OLDPWD|TMPDIR|TZ|ZONEINFO|` +
	`LANG|LANGUAGE|LC_(ALL|CTYPE|MESSAGES|COLLATE|NUMERIC|TIME)|TERM|COLORTERM|NO_COLOR|XDG_\w+|` +
	`(?i:(HTTPS?|ALL|NO)_PROXY)|SSL_CERT_(FILE|DIR)|RES_OPTIONS|LOCALDOMAIN|HOSTALIASES|` +
	`NOTIFY_SOCKET|JOURNAL_STREAM|INVOCATION_ID|KUBERNETES_(SERVICE|PORT)\w*|` +
	`GOMAXPROCS|GOGC|GOMEMLIMIT|GODEBUG|GORACE|LIGHTCONE_JOB)=`)

// splitEnvironment decides what the nodes see of the test's environment. The variables that the test has set are listed.
// Those that it has inherited differ between machines, so a program finds them only if it asks for them by name.
func splitEnvironment(inherited, current []string) (listed, unlisted []string) {
	for _, v := range current {
		switch {
		case strings.HasPrefix(v, "TMPDIR="): // it names a real directory, whoever has set it
		case !slices.Contains(inherited, v):
			listed = append(listed, v)
		case !ofMachine.MatchString(v):
			unlisted = append(unlisted, v)
		}
	}
	slices.Sort(listed)
	return listed, unlisted
}

func (p *process) setEnvironment() {
	if own := p.node.program.Environment; own != nil {
		Patched.SetEnvironment(p.id, own, nil)
	} else {
		Patched.SetEnvironment(p.id, p.environment(), p.m.unlisted)
	}
}

// environment returns the listed variables with which a process starts.
func (p *process) environment() []string {
	variables := slices.Clone(p.m.listed)
	for _, v := range [][2]string{
		{"HOME", WorkingDir},
		{"HOSTNAME", p.node.program.Name},
		{"PATH", "/usr/local/bin:/usr/bin:/bin"},
		{"TZ", "UTC"},
		{"USER", "root"},
	} {
		key := v[0] + "="
		if !slices.ContainsFunc(variables, func(set string) bool { return strings.HasPrefix(set, key) }) {
			variables = append(variables, key+v[1])
		}
	}
	return variables
}

// user returns the ID of the user who runs every process and owns every file, which is also the ID of the group.
func (m *Machine) user() int {
	if m.cfg.Unprivileged {
		return 1000
	}
	return 0
}
