package live

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/mutants"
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
		ends = append(ends, len(data)-s.room)
	}
	return data, ends
}

func latestIn(data []byte) (number int, err error) {
	_, err = replay(data, func(writes []write) {
		for _, w := range writes {
			number = w.Value.(Put).Number
		}
	})
	return number, err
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
	require.NoError(t, os.WriteFile(cfg.Dir+"/state", []byte("lightcone live 2\n"), 0o600))
	_, err := openStore(cfg)
	require.ErrorContains(t, err, cfg.Dir+`/state: at byte 0: the file has format "2"`)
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

func FuzzFrames(f *testing.F) {
	out := newEncoder(maxMessage)
	frames, _ := out.append(nil, letter{Put{1, "x"}})
	frames, _ = out.append(frames, letter{Get{2}})
	mutants.Add(f, frames)
	mutants.Add(f, frames[headerSize:])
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
			_, err := replay(append([]byte(formatLine), stream...), func([]write) {})
			require.Error(t, err, "no such file has its zeros")
		}
	})
}
