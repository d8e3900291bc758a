package check_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/check"
)

// A read's result is found under any common column name. In each text, # marks the result of a read. The history passes
// if that is the value written earlier, and fails with another value.
func TestWhereResultsStand(t *testing.T) {
	for _, text := range []string{
		"process,f,value,start,end,type\n1,write,1,10,20,ok\n2,read,#,21,22,ok\n",
		"process,f,value,start,end\n1,write,1,10,20\n2,read,#,12,18\n",
		"process,f,value,start,end\n1,enqueue,1,10,20\n2,dequeue,#,21,22\n",
		"process,f,value,start,end\n1,increment,,10,20\n2,read,#,21,22\n",
		"process,f,value,start,end\n1,add,1,10,20\n2,read,[#],21,22\n",
		"process,f,value,result,start,end\n1,write,1,ok,10,20\n1,write,5,failed,21,22\n2,read,#,ok,23,24\n",
		"process,f,data,start,end\n1,write,1,10,20\n2,read,#,21,22\n",
		"process,f,arg,start,end\n1,write,1,10,20\n2,read,#,21,22\n",
		"process,f,arg,ret,start,end\n1,write,1,,10,20\n2,read,5,#,21,22\n",
		"process,f,value,result,start,end\n1,write,5,,1,2\n1,write,1,,10,20\n2,read,5,#,21,22\n",
		"process,f,value,output,start,end\n1,write,1,,10,20\n2,read,#,,21,22\n",
		"process,f,input,Return Value,call,return\n1,write,1,,10,20\n2,read,,#,21,22\n",
		"process,f,input,return,start,end\n1,write,1,,10,20\n2,read,,#,21,22\n",
		"process,f,arguments,invoke,return,response\n1,write,1,10,20,\n2,read,,21,22,#\n",
		"process,f,arg,return\n1,write,1,\n2,read,,#\n",
		"process,type,f,argument,response\n1,invoke,write,1,\n1,ok,write,1,\n2,invoke,read,,\n2,ok,read,,#\n",
		`{"client":0,"op":"put","key":"x","value":"1","outcome":"ok","invoke":1,"return":2}` + "\n" +
			`{"client":1,"op":"get","key":"x","value":"#","outcome":"ok","invoke":3,"return":4}`,
		`{"client":0,"op":"put","input":1,"start":1,"end":2} {"client":1,"op":"get","response":#,"start":3,"end":4}`,
		`[{"ClientId":0,"Input":{"Op":"write","Value":1},"Call":0,"Output":0,"Return":10},` +
			`{"ClientId":1,"Input":{"Op":"read","Value":0},"Call":12,"Output":#,"Return":20}]`,
	} {
		_, j := checkText(t, strings.ReplaceAll(text, "#", "1"), check.Question{})
		require.Equal(t, check.Holds, j.Reports[0].Verdict, "%s%v", text, j.Reports[0])
		_, j = checkText(t, strings.ReplaceAll(text, "#", "9"), check.Question{})
		require.Equal(t, check.Violated, j.Reports[0].Verdict, "%s%v", text, j.Reports[0])
	}
}

// In a table, null means a missing value, unless an operation wrote that string.
func TestNothingInATable(t *testing.T) {
	for _, nothing := range []string{"", "nil", "NULL", "None", "<nil>"} {
		_, j := checkText(t, "client,op,value\n1,read,"+nothing+"\n1,write,1\n", check.Question{})
		require.Equal(t, check.Holds, j.Reports[0].Verdict, "%q: %v", nothing, j.Reports[0])
		_, j = checkText(t, "client,op,value\n1,write,"+nothing+"x\n1,read,"+nothing+"\n", check.Question{})
		require.Equal(t, check.Violated, j.Reports[0].Verdict, "%q: %v", nothing, j.Reports[0])
	}
	_, j := checkText(t, "client,op,value\n1,write,None\n1,read,None\n", check.Question{})
	require.Equal(t, check.Holds, j.Reports[0].Verdict, "%v", j.Reports[0])
}

// A recording whose values are in unrecognized columns is rejected instead of being checked without them.
func TestValuesThatAreNotFound(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"process,f,start,end\n1,write,10,20\n2,read,21,22\n", "line 2: no write has a value: the columns are process, f, start, end, want one of value"},
		{"process,f,start,end\n1,write,10,20\n2,read,21,22\n", "line 3: no read has a result: the columns are process, f, start, end, want one of result"},
		{"process,f,blob\n1,write,1\n2,read,1\n", `no write has a value, and the column "blob" is not known`},
		{"process,f,value,seen\n1,write,1,\n2,read,,1\n", `line 3: no read has a result, and the column "seen" is not known`},
		{"process,f,arg\n1,write,1\n2,read,\n", "line 3: no read has a result: the columns are process, f, arg,"},
		{"process,f,value,data\n1,write,1,2\n2,read,1,1\n", `line 2: the columns value and data have "1" and "2", want only one of these columns`},
		{"process,f,value,arg\n1,write,1,2\n2,read,1,1\n", `line 2: a write has the value "1" and the input "2", want only one of these columns`},
		{"process,f,value\n1,add,1\n2,contains,1\n", "line 3: no contains has a result"},
		{`{"client":1,"op":"write","blob":1} {"client":1,"op":"read","blob":1}`, `no write has a value, and the column "blob" is not known: the columns are blob, client, op,`},
	} {
		_, err := check.ReadRecording(strings.NewReader(c.text))
		require.ErrorContains(t, err, c.want, "%q", c.text)
	}
	r, _ := checkText(t, "process,f,value,account,latency\n1,write,1,x,5\n2,read,1,x,5\n2,read,,x,5\n", check.Question{})
	require.Equal(t, []string{"account"}, r.Unread)
	r, _ = checkText(t, `{"client":1,"op":"write","account":"x","value":1} {"client":1,"op":"read","account":"y","value":null}`, check.Question{})
	require.Equal(t, []string{"account"}, r.Unread)
}

// The key column and the found column each have several accepted names.
func TestNamesOfKeys(t *testing.T) {
	for _, text := range []string{
		"client,op,variable,value,exists\n1,put,x,1,\n1,put,y,2,\n1,get,x,1,true\n1,get,z,,false\n",
		`{"client":1,"op":"put","k":"x","v":1}{"client":1,"op":"put","k":"y","v":2}{"client":1,"op":"get","k":"x","v":1}`,
	} {
		_, j := checkText(t, text, check.Question{})
		require.Equal(t, check.Holds, j.Reports[0].Verdict, text)
		require.Equal(t, "map", j.Model)
	}
}

// A table cell may hold a list in EDN, JSON or Python syntax.
func TestListsInATable(t *testing.T) {
	for _, list := range []string{`[a b "it's"]`, `["a","b","it's"]`, `['a', 'b', "it's"]`, `('a', 'b', 'it\'s')`, `{'b', 'a', "it's"}`, `#{a b "it's"}`} {
		for element, want := range map[string]check.Verdict{"b": check.Holds, "c": check.Violated} {
			text := "client\top\tvalue\n1\tadd\ta\n1\tadd\t" + element + "\n1\tadd\tit's\n1\tread\t\"" + strings.ReplaceAll(list, `"`, `""`) + "\"\n"
			_, j := checkText(t, text, check.Question{})
			require.Equal(t, want, j.Reports[0].Verdict, "%s: %v", text, j.Reports[0])
		}
	}
	_, j := checkText(t, "client,op,value\n1,read,set()\n1,add,1\n1,read,{1}\n", check.Question{})
	require.Equal(t, check.Holds, j.Reports[0].Verdict, "%v", j.Reports[0])
	r, err := check.ReadRecording(strings.NewReader("client,op,value\n1,add,1\n1,read,{'a': 1}\n"))
	require.NoError(t, err)
	_, err = r.Judge(check.Question{})
	require.ErrorContains(t, err, "want its elements, such as [1 2]")
}
