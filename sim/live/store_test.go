package live

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/mutants"
	"lightcone/sim"
)

// written returns a file with three commits, and the offsets at which its four frames end.
func written(t *testing.T) (data []byte, ends []int) {
	cfg, _ := onLoopback(t, 1)
	s, err := openStore(cfg)
	require.NoError(t, err)
	defer s.close()
	for i := range 4 {
		if i > 0 {
			require.NoError(t, s.commit([]write{{"k", Put{i, strings.Repeat("x", 600)}}}))
		}
		data, err = os.ReadFile(s.path)
		require.NoError(t, err)
		ends = append(ends, int(s.file.end))
	}
	return data, ends
}

func latestIn(data []byte) (number int, err error) {
	values, err := valuesIn(data)
	latest, _ := values["k"].(Put)
	return latest.Number, err
}

func valuesIn(data []byte) (map[string]any, error) {
	s := &store{values: map[string]any{}}
	_, err := replay(io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data))), s.apply)
	return s.values, err
}

func TestOnlyATornTailIsDropped(t *testing.T) {
	data, ends := written(t)
	zeroed := func(from, to int) []byte {
		damaged := slices.Clone(data)
		clear(damaged[from:to])
		return damaged
	}
	for start := ends[2] / sectorSize * sectorSize; start < ends[3]; start += sectorSize {
		latest, err := latestIn(zeroed(max(start, ends[2]), start+sectorSize))
		require.NoError(t, err)
		require.Equal(t, 2, latest)
	}
	for start := ends[0] / sectorSize * sectorSize; start < ends[1]; start += sectorSize {
		_, err := latestIn(zeroed(max(start, ends[0]), start+sectorSize))
		require.ErrorContains(t, err, "at byte")
	}
	for _, size := range []int{0, ends[0], ends[2], ends[3] - 1, len(data) - 1} {
		_, err := latestIn(data[:size])
		require.ErrorContains(t, err, "at byte", "cut at %d", size)
	}
	for i := 0; i < ends[3]; i += 1 + i%5 {
		data[i] ^= 4
		_, err := latestIn(data)
		require.ErrorContains(t, err, "at byte", "flipped at %d", i)
		data[i] ^= 4
	}
}

func TestAFileOfAnotherFormatIsRefused(t *testing.T) {
	cfg, _ := onLoopback(t, 1)
	require.NoError(t, makeDir(cfg.Dir))
	require.NoError(t, os.WriteFile(cfg.Dir+"/state", []byte("lightcone live 3\n"), 0o600))
	_, err := openStore(cfg)
	require.ErrorContains(t, err, cfg.Dir+`/state: at byte 0: the file has format "3"`)
}

func TestCompactionBoundsTheFile(t *testing.T) {
	cfg, _ := onLoopback(t, 1)
	s, err := openStore(cfg)
	require.NoError(t, err)
	defer s.close()
	const size = 50_000
	for i := range 20 {
		require.NoError(t, s.commit([]write{{"k", Put{i, strings.Repeat("x", size)}}}))
		data, err := os.ReadFile(s.path)
		require.NoError(t, err)
		require.Less(t, len(data), 5*size)
		latest, err := latestIn(data)
		require.NoError(t, err)
		require.Equal(t, i, latest)
		require.NotContains(t, string(data), "live.Put", "the file names no package")
	}
}

// The state and each commit exceed the largest frame, which is the only limit that the file has.
func TestAStateOfManyFramesOpens(t *testing.T) {
	cfg, _ := onLoopback(t, 1)
	want := map[string]any{}
	for round := range 3 {
		cfg.FirstStart = round == 0
		require.NoError(t, runOnce(cfg, func(env *sim.Env) {
			for key, value := range want {
				got, _ := env.Recall(key)
				require.True(t, got == value, key)
			}
			key := fmt.Sprint(round)
			want[key] = strings.Repeat(key, (4-round)*maxFileFrame/3)
			env.Persist(key, want[key])
		}))
	}
	require.True(t, maps.Equal(want, storedIn(t, cfg.Dir)))
}

func TestACommitOfSeveralFramesIsKeptOrLostWhole(t *testing.T) {
	cfg, _ := onLoopback(t, 1)
	s, err := openStore(cfg)
	require.NoError(t, err)
	defer s.close()
	require.NoError(t, s.commit([]write{{"k", Put{Number: 1}}, {"room", strings.Repeat("x", 3*maxFileFrame/2)}}))
	start := int(s.file.end)
	require.NoError(t, s.commit([]write{{"k", Put{Number: 2}}, {"large", strings.Repeat("x", maxFileFrame)}}))
	data, err := os.ReadFile(s.path)
	require.NoError(t, err)
	latestWithout := func(from, to int) (int, error) {
		damaged := slices.Clone(data)
		clear(damaged[from:to])
		return latestIn(damaged)
	}
	second := start + frameSize(maxFileFrame)
	for from, want := range map[int]int{start + 1000: 1, second: 1, int(s.file.end): 2} {
		latest, err := latestWithout(from, len(data))
		require.NoError(t, err)
		require.Equal(t, want, latest)
	}
	_, err = latestWithout(start+1000, second)
	require.ErrorIs(t, err, errDamaged, "the first frame was synced before the second was written")
}

// A node learns that a commit does not fit only after it has written a part. It may crash before it has replaced the file.
func TestAFileOpensAfterACommitThatWasLongerThanItself(t *testing.T) {
	cfg, _ := onLoopback(t, 1)
	s, err := openStore(cfg)
	require.NoError(t, err)
	defer s.close()
	require.NoError(t, s.commit([]write{{"k", Put{1, strings.Repeat("x", maxFileFrame)}}}))
	require.ErrorIs(t, s.encode(commit{Writes: []write{{"k", Put{2, strings.Repeat("x", 3*maxFileFrame)}}}}), errNoRoom)
	require.Equal(t, 1, storedIn(t, cfg.Dir)["k"].(Put).Number)
}

func FuzzFrames(f *testing.F) {
	out := newEncoder(maxMessage)
	frames, _ := out.append(nil, letter{Put{1, "x"}})
	frames, _ = out.append(frames, letter{Get{2}})
	mutants.Add(f, frames)
	mutants.Add(f, frames[headerSize:])
	mutants.Add(f, gobContent(f, commit{Writes: []write{{"k", Put{1, "x"}}}}))
	f.Fuzz(func(t *testing.T, data []byte) {
		// A random change breaks a checksum, so the data is also tried as the content of a valid frame.
		for _, stream := range [][]byte{data, appendFrame(nil, data)} {
			read := 0
			for in := newDecoder(bytes.NewReader(stream), maxMessage); ; {
				size, err := in.decode(&letter{})
				if err != nil {
					break
				}
				read += size
			}
			require.LessOrEqual(t, read, len(stream))
			for _, line := range []string{formatLine, gobLine} {
				_, err := valuesIn(append([]byte(line), stream...))
				require.Error(t, err, "no such file has its zeros")
			}
		}
	})
}
