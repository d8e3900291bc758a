package workload_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/input/sheet"
	"lightcone/models/workload"
)

func TestUnreadColumnsAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"time,rps\n0,100\n60,150\n":                    `line 1, column 6: got the column "rps", which is not read.*load curve`,
		"Time;Requests per second\n0;1,5\n":            `"Requests per second".*load curve`,
		"time,op,request_count\n0,get,100\n":           `"request_count".*load curve`,
		"time,url,req/s\n0,/a,1e3\n":                   `"req/s".*load curve`,
		"time,rate\n0,100/s\n":                         `"rate".*load curve`,
		"time,anfragen\n0,100\n":                       `"anfragen".*rename or remove it`,
		"time,opertion,key\n0,get,a\n":                 `"opertion", which is not read, want "operation"`,
		"time,qps,weight,op\n0,1,2,get\n0,1,2,fetch\n": `(?s)"qps".*"weight".*"fetch"`,
	} {
		_, err := workload.ReadRequests(text, sheet.Zero{})
		require.Error(t, err, text)
		require.Regexp(t, want, err.Error())
	}
}

func TestLogsKeepTheirOtherColumns(t *testing.T) {
	for _, text := range []string{
		"time,method,url,status,bytes,retry_count\n0,GET,/a,200,512,0\n",
		"time,operation,value\n0,put,100\n60,put,150\n120,put,300\n",
		"time,key,load_balancer\n0,a,lb1\n",
		"timestamp,value\n0,100\n60,150\n120,300\n",
		"time,,\n0,,\n",
	} {
		_, err := workload.ReadRequests(text, sheet.Zero{})
		require.NoError(t, err, text)
	}
}
