package check_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/check"
)

// Every check treats the initial value as older than any value that a client wrote.
func TestInitially(t *testing.T) {
	fresh := timed(t, "1 r x 0 0 10", "1 w x 5 20 30", "2 r x 5 40 50")
	old := timed(t, "1 w x 5 20 30", "1 r x 0 40 50")
	for _, name := range []string{"linearizable", "sequential", "causal", "read-your-writes"} {
		c, _ := check.Find(name)
		require.Equal(t, check.Holds, c.Run(check.Initially(fresh, "0"), check.Options{}).Verdict, name)
		r := c.Run(check.Initially(old, "0"), check.Options{})
		require.Equal(t, check.Violated, r.Verdict, "%v", r)
	}
	require.Equal(t, check.Violated, check.Linearizable(fresh, check.Options{}).Verdict)
}

// Nil is an ordinary value in a history that writes or expects it.
func TestNilThatIsWritten(t *testing.T) {
	const text = `{:process 0 :type :invoke :f :cas :value [nil 1]} {:process 0 :type :ok :f :cas :value [nil 1]}
{:process 0 :type :invoke :f :write :value nil} {:process 0 :type :ok :f :write :value nil}
{:process 0 :type :invoke :f :read :value nil} {:process 0 :type :ok :f :read :value `
	_, j := checkText(t, text+"nil}", check.Question{})
	require.Equal(t, check.Holds, j.Reports[0].Verdict)
	_, j = checkText(t, text+"1}", check.Question{})
	require.Equal(t, check.Violated, j.Reports[0].Verdict)
}

func TestInitialOfObjects(t *testing.T) {
	for _, c := range []struct{ text, initial string }{
		{"client,op,value,result\n1,dequeue,,a\n1,dequeue,,b\n1,dequeue,,\n", "a,b"},
		{"client,op,value,result\n1,add,2,\n1,read,,7\n", "5"},
		{"client,op,value,result\n1,remove,a,\n1,read,,[b]\n", "[a b]"},
	} {
		_, j := checkText(t, c.text, check.Question{Initial: &c.initial})
		require.Equal(t, check.Holds, j.Reports[0].Verdict, "%s: %v", c.text, j.Reports[0])
		_, j = checkText(t, c.text, check.Question{})
		require.Equal(t, check.Violated, j.Reports[0].Verdict, "%s: %v", c.text, j.Reports[0])
	}
}

// If an initial value explains one violation but another remains, the report describes the remaining one.
func TestWhatIsWrongWhateverWasThere(t *testing.T) {
	_, j := checkText(t, "client,op,value,result\n1,read,,0\n1,write,1,\n1,write,2,\n2,read,,1\n", check.Question{})
	require.Equal(t, check.Violated, j.Reports[0].Verdict)
	require.Nil(t, j.Initial)
	require.Contains(t, j.Reports[0].Detail, `c2 read register = "1"`)
	require.Len(t, j.Reports[0].Witness.Ops, 3)
}

// The initial contents of a queue, set or counter are inferred, but are suggested only if they make the whole history
// pass.
func TestHintAtInitialOfObjects(t *testing.T) {
	for _, c := range []struct{ model, text, initial string }{
		{"queue", "client,op,value\n1,dequeue,7\n", "7"},
		{"queue", "client,op,value,start,end\n1,dequeue,b,1,9\n2,dequeue,a,2,4\n1,enqueue,a,10,11\n1,dequeue,a,12,13\n", "a,b"},
		{"queue", "client,op,value\n1,dequeue,a b\n1,dequeue,c\n", `["a b" "c"]`},
		{"queue", "client,op,value\n1,dequeue,7\n1,enqueue,1\n1,enqueue,2\n1,dequeue,2\n", ""},
		{"set", "client,op,value\n1,read,[1 2]\n1,add,3\n1,read,[1 2 3]\n", "1,2"},
		{"set", "client,op,value,result\n1,contains,1,true\n1,contains,2,false\n", "1"},
		{"set", "client,op,value\n1,read,[1 2]\n1,read,[1]\n1,add,3\n", ""},
		{"counter", "client,op,value\n1,read,10\n1,add,5\n1,read,15\n", "10"},
		{"counter", "client,op,value,start,end\n1,add,5,1,9\n2,read,15,2,8\n2,read,15,10,11\n", "10"},
		{"counter", "client,op,key,value\n1,read,x,10\n1,add,x,5\n1,read,y,9\n", ""},
	} {
		_, j := checkText(t, c.text, check.Question{Model: c.model})
		require.Equal(t, check.Violated, j.Reports[0].Verdict, "%s", c.text)
		if c.initial == "" {
			require.Nil(t, j.Initial, "%s", c.text)
			continue
		}
		require.NotNil(t, j.Initial, "%s", c.text)
		require.Equal(t, c.initial, *j.Initial)
		_, j = checkText(t, c.text, check.Question{Model: c.model, Initial: j.Initial})
		require.Equal(t, check.Holds, j.Reports[0].Verdict, "%s", c.text)
	}
}
