package spans

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

func TestADamagedLineCostsOnlyThatLine(t *testing.T) {
	for _, export := range []string{otlp, zipkin} {
		whole := strings.ReplaceAll(export, "\n", "")
		line := whole + "\n"
		for cut := 2; cut < len(whole); cut += long.Size(7, 1) {
			for _, c := range []struct {
				text string
				line int
			}{
				{whole[cut:] + "\n" + line + line, 1},
				{line + whole[:cut] + "\n" + line, 2},
			} {
				s, err := read(c.text)
				require.NoError(t, err, c.text)
				require.Len(t, s.Spans, 4, c.text)
				require.Contains(t, s.Skipped, Skip{1, "line", fmt.Sprint("invalid JSON at t.json:", c.line)}, c.text)
			}
		}
	}
}

func TestOtherTextBetweenRecordsIsSkipped(t *testing.T) {
	s, err := read("starting\n" + otlp + "\nshutting down\n" + otlp)
	require.NoError(t, err)
	require.Len(t, s.Spans, 4)
	require.Equal(t, 2, s.Skipped[0].Count)
}

func TestAListWithOneItemPerLineIsOneDocument(t *testing.T) {
	for _, text := range []string{"[\n" + otlp + "\n]", strings.ReplaceAll(zipkin, "\t", ""), strings.ReplaceAll(jaegerOne, "\t", "")} {
		s, err := read(text)
		require.NoError(t, err)
		requireTheTwoSpans(t, s)
		require.Empty(t, s.Skipped)
	}
	_, err := read("[\n" + otlp + ",\n" + otlp[:99] + "\n" + otlp + ",\n" + otlp + "\n]")
	require.ErrorContains(t, err, "invalid JSON", "most of the list would be lost")
}

func TestADamagedExportInAFolderIsNotPassedOver(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "a.json"), []byte(otlp), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "b.log"), []byte(otlp[:len(otlp)-3]), 0o644))
	_, err := Load([]string{dir}, nil)
	require.ErrorContains(t, err, "b.log")
}

func TestZeroBytesCostNoSoundRecord(t *testing.T) {
	line := strings.ReplaceAll(otlp, "\n", "") + "\n"
	for _, n := range []int{1, 64, 200_000} {
		hole := strings.Repeat("\x00", n)
		for name, text := range map[string]string{
			"at the start":       hole + line + line,
			"on their own line":  hole + "\n" + line + line,
			"between lines":      line + hole + line,
			"at the end":         line + line + hole,
			"after half a line":  line + line[:99] + hole + line,
			"before half a line": hole + line[99:] + line + line,
		} {
			s, err := read(text)
			require.NoError(t, err, name)
			require.Len(t, s.Spans, 4, name)
			require.Contains(t, s.Skipped, Skip{n, "byte", "zeros, as after a log rotation"}, name)
		}
	}
}
