package quote

import (
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const punctuation = "_@%+=:,./-"

func TestShellQuotesAllButPlainArguments(t *testing.T) {
	for argument, want := range map[string]string{
		"out/a.yaml":   `out/a.yaml`,
		"--sim.seed=1": `--sim.seed=1`,
		"-sim.seed=1":  `"-sim.seed=1"`,
		"":             `""`,
		"a b":          `"a b"`,
		"it's":         `"it's"`,
		"a$b":          `'a$b'`,
	} {
		require.Equal(t, want, ShellUnlessPlain(argument, punctuation))
	}
}

func TestArgumentWithoutACommonFormSuitsThePlatform(t *testing.T) {
	require.Equal(t, `'it'\''s $5'`, shellOn("linux", "it's $5"))
	require.Equal(t, `'it''s $5'`, shellOn("windows", "it's $5"))
	require.Equal(t, `"\\server\a b!"`, shellOn("windows", `\\server\a b!`))
}

var testNames = []string{"TestA", "TestA/n=3/p=0.5", `TestA/it's_"$HOME"_%PATH%!`, "TestA/`a`\\(b|c)&“d”"}

// Between double quotes, cmd.exe gives a meaning only to another quote, to % and, with delayed expansion, to !.
func TestRunPatternSuitsCmd(t *testing.T) {
	for _, name := range testNames {
		require.Regexp(t, `^"[^"%!]*"$`, Shell(RunPattern(name)))
		levels := strings.Split(name, "/")
		for i, part := range strings.Split(RunPattern(name), "/") {
			require.Regexp(t, regexp.MustCompile(part), levels[i])
			require.NotRegexp(t, regexp.MustCompile(part), levels[i]+"x")
		}
	}
}

func TestInstalledShellsReadArgumentsBack(t *testing.T) {
	arguments := []string{
		"--sim.seed=1", "-sim.seed=1", "-tags=a,b", "--sim.repro=/a/b.json", `--sim.repro=C:\My Files\a.json`, "./...",
		"faults[0]={kind: crash, up: exponential(mean=1s)}", "loss=5%", "@a", "a,", "it's", "a$b", "$$", `a\$`, `a\\b`,
		"a;b&c|d>e", "#a", "a!b", `name="a"`, "^(A$|B$)",
	}
	for _, name := range testNames {
		arguments = append(arguments, RunPattern(name))
	}
	line := `printf '%s\n'`
	for _, argument := range arguments {
		line += " " + ShellUnlessPlain(argument, punctuation)
	}
	for _, shell := range []string{"sh", "bash", "zsh", "pwsh"} {
		t.Run(shell, func(t *testing.T) {
			if _, err := exec.LookPath(shell); err != nil || runtime.GOOS == "windows" {
				t.Skipf("needs %s and printf", shell)
			}
			out, err := exec.Command(shell, "-c", line).CombinedOutput()
			require.NoError(t, err, "%s", out)
			require.Equal(t, strings.Join(arguments, "\n")+"\n", string(out))
		})
	}
}

func TestOverrideLosesItsDoubleQuotesOnlyIfThatKeepsItsMeaning(t *testing.T) {
	require.Equal(t, `faults=[{'a': 'b, c', d: ['e', '']}]`, SingleQuoted(`faults=[{"a": "b, c", d: ["e", ""]}]`))
	for _, override := range []string{`a=["it's"]`, `a=["b\n"]`, `a=[b"c"]`, `about=says: "b"`} {
		require.Equal(t, override, SingleQuoted(override))
	}
}
