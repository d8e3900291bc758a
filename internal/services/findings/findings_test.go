package findings_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/services/findings"
	services "lightcone/internal/services/model"
)

func TestFindingsNameWhatWasPlanted(t *testing.T) {
	all := gallery()
	pool, cut := tiers(), burst()
	pool.Services[1].Workers, cut.until = 1, 17*second
	all["pool"], all["cut short"] = pool, cut
	refusing := tiers().slow(2, 10)
	refusing.Services[1].Workers, refusing.Services[1].Queue.Limit = 4, new(0)
	all["refusing"] = refusing
	all["long work"] = system(constant(10*second), services.Service{Name: "db", Time: constant(100 * second)})
	all["leaf"] = system(constant(50*ms), services.Service{Name: "root", Async: true, Calls: calls(services.Call{To: "leaf", Each: true})},
		services.Service{Name: "leaf", Instances: 5, Time: constant(ms)}).slow(4, 20)
	for name, c := range map[string]struct{ says, not string }{
		"calm":      {`successful response to 100 %`, `Sequence of events|hang|recover|failure`},
		"slow":      {`originated at db; most surfaced at web.*db runs out.*app runs out of workers \(waiting for db\).*users see errors.*back to normal`, `hang`},
		"dead":      {`\(crashed\) originated at db.*still active`, `calls to (app|web)|recover`},
		"guarded":   {`db crashes.*calls to db fail.*opens its breaker.*degraded.*closes its breaker`, `see errors`},
		"storm":     {`never recovers.*3 attempts per call, db receives 300 requests/s and serves 200`, `back to normal|no normal state`},
		"hung":      {`at least 16 from app to db`, `from (users|web)`},
		"deadlock":  {`from b to a, .* cycle`, `never arrived`},
		"overload":  {`db runs out of workers`, `hang`},
		"long work": {`No operation ended`, `hang`},
		"pool":      {`originated at app`, `hang`},
		"cut short": {`3\d\d requests are still waiting at inbox`, `never|another`},
		"refusing":  {`app runs out of workers \(waiting for db\).*calls to app fail \(queue full\)`, `calls to web`},
		"leaf":      {`working at leaf/3`, `runs out`},
	} {
		t.Run(name, func(t *testing.T) {
			text := strings.Join(findings.Analyze(all[name].run()).Findings(), " ")
			require.Regexp(t, c.says, text)
			require.NotRegexp(t, c.not, text)
		})
	}
}

func TestHeadlineExpectsRecoveryOnlyAfterTheFault(t *testing.T) {
	all := gallery()
	require.Regexp(t, `s; a fault or surge is still active\.$`, findings.Analyze(all["dead"].run()).Headline())
	require.Regexp(t, `s; not recovered\.$`, findings.Analyze(all["storm"].run()).Headline())
}

// A request arrives every 10 ms at a server that takes 4 ms.
func Example() {
	tr := system(constant(10*ms), services.Service{Name: "db", Time: constant(4 * ms)})
	for _, sentence := range findings.Analyze(tr.run()).Findings() {
		fmt.Println(sentence)
	}
	// Output:
	// Users got a successful response to 100 % of 3999 operations; the median took 4 ms, the 99th percentile 4 ms.
	// The 5 slowest completed operations took up to 4 ms: 100 % working at db.
}
