package pool

import (
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestJobThatDoesNotReturnEndsTheCallerInOrder(t *testing.T) {
	for want, quit := range map[any]func(){nil: runtime.Goexit, Abort{}: func() { panic(Abort{}) }} {
		work := func(i int) int {
			if i >= 3 {
				quit()
			}
			return i
		}
		for _, workers := range []int{1, 4} {
			var results []int
			ended := make(chan any)
			go func() {
				defer func() { ended <- recover() }()
				for r := range InOrder(workers, UpTo(100), work) {
					results = append(results, r)
				}
				t.Error("the caller went on")
			}()
			require.Equal(t, want, <-ended)
			require.Equal(t, []int{0, 1, 2}, results)
		}
	}
}
