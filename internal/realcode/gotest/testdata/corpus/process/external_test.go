package process_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"example.org/corpus/process"
)

func TestExternalPackageParsesDefaults(t *testing.T) {
	got, err := process.ParseSetting(strings.TrimSpace(process.Defaults))
	if err != nil {
		t.Fatal(err)
	}
	if want := (process.Setting{Key: "replicas", Value: "1"}); got != want {
		t.Errorf("the default is %v, want %v", got, want)
	}
}

func ExampleParseSetting() {
	setting, err := process.ParseSetting("replicas=3")
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(setting.Key)
	fmt.Println(setting.Value)
	// Output:
	// replicas
	// 3
}

func ExampleSetting_String() {
	var wg sync.WaitGroup
	for _, node := range []string{"n1", "n2", "n3"} {
		wg.Go(func() {
			fmt.Println(process.Setting{Key: node, Value: "up"})
		})
	}
	wg.Wait()
	// Unordered output:
	// n1=up
	// n2=up
	// n3=up
}
