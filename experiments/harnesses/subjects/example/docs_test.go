package example

import (
	"os"
	"strings"
	"testing"
)

func TestTheManualShowsThisTest(t *testing.T) {
	source, err := os.ReadFile("store_test.go")
	if err != nil {
		t.Fatal(err)
	}
	if page, err := os.ReadFile("../../../../docs/howto/test-a-cluster.md"); err != nil || !strings.Contains(string(page), string(source)) {
		t.Errorf("docs/howto/test-a-cluster.md does not contain store_test.go (error: %v)", err)
	}
}
