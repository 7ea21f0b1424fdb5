package main

import (
	"bytes"
	"encoding/json"
	"math"
	"math/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
)

// Only a search that explodes reaches this limit.
const hangLimit = 2 * time.Minute

func write(k kind, value int64, result outcome) operation {
	return operation{Kind: k, Value: value, Outcome: result}
}

func swap(k kind, expected, value int64, result outcome) operation {
	return operation{Kind: k, Expected: expected, Value: value, Outcome: result}
}

func found(vector, payload int64) operation {
	return operation{Kind: read, Found: point{vector, payload}, Outcome: ok}
}

// sequence gives the operations times that do not overlap.
func sequence(ops ...operation) []operation {
	for i := range ops {
		ops[i].Call, ops[i].Return = int64(i)*10e6, int64(i)*10e6+5e6
	}
	return ops
}

func TestSequentialHistories(t *testing.T) {
	first, absent := write(upsert, 1, ok), found(0, 0)
	legal := map[string][]operation{
		"every kind of write": {
			write(set, 1, unmet), write(insert, 2, ok), write(insert, 3, unmet), write(set, 4, ok),
			found(2, 4), swap(setIf, 2, 5, unmet), swap(setIf, 4, 6, ok), swap(upsertIf, 6, 7, ok),
			found(7, 7), swap(removeIf, 6, 0, unmet), swap(removeIf, 7, 0, ok), absent,
			swap(upsertIf, 7, 8, unmet), write(remove, 0, ok),
		},
		"unknown write never runs":       {first, write(upsert, 2, unknown), found(1, 1)},
		"unknown write runs late":        {write(upsert, 2, unknown), first, found(1, 1), found(2, 2)},
		"unknown delete runs late":       {write(remove, 0, unknown), first, found(1, 1), absent},
		"unread write fails a condition": {first, write(set, 2, unknown), swap(setIf, 1, 3, unmet)},
		"unknown writes in a chain": {
			first, swap(removeIf, 2, 0, unknown), swap(setIf, 1, 2, unknown), absent,
		},
	}
	illegal := map[string][]operation{
		"stale read":              {first, write(upsert, 2, ok), found(1, 1)},
		"lost write":              {first, absent},
		"revived point":           {first, write(remove, 0, ok), found(1, 1)},
		"lost vector":             {first, write(upsert, 2, ok), write(set, 3, ok), found(1, 3)},
		"two winners":             {first, swap(setIf, 1, 2, ok), swap(upsertIf, 1, 3, ok)},
		"two inserts":             {write(insert, 1, ok), write(insert, 2, ok)},
		"true condition is unmet": {first, swap(removeIf, 1, 0, unmet)},
		"loser takes effect":      {first, swap(setIf, 9, 2, unmet), found(1, 2)},
		"failed write runs":       {write(upsert, 1, failed), found(1, 1)},
		"read from the future":    {found(1, 1), write(upsert, 1, unknown)},
		"unknown write runs twice": {
			write(upsert, 1, unknown), found(1, 1), write(remove, 0, ok), found(1, 1),
		},
		"unknown delete runs twice": {
			write(remove, 0, unknown), first, absent, write(upsert, 2, ok), absent,
		},
		"unknown delete runs early": {first, absent, write(remove, 0, unknown)},
	}
	for want, cases := range map[porcupine.CheckResult]map[string][]operation{
		porcupine.Ok: legal, porcupine.Illegal: illegal,
	} {
		for name, history := range cases {
			if got := newProblem(sequence(history...)).check(hangLimit); got != want {
				t.Errorf("%s: got %v, want %v", name, got, want)
			}
		}
	}
}

var kinds = []kind{read, read, upsert, insert, upsertIf, set, setIf, remove, removeIf}

// simulate returns an overlapping history of a correct store. Each write for which isLost holds has
// an unknown outcome, and runs at once, later or never.
func simulate(random *rand.Rand, length int, isLost func(i int) bool) []operation {
	var history, delayed []operation
	var current point
	run := func(op operation) bool {
		after, holds := apply(op, current)
		if holds {
			current = after
		}
		return holds
	}
	for i := 1; i <= length; i++ {
		if len(delayed) > 0 && random.Intn(4) == 0 {
			run(delayed[0])
			delayed = delayed[1:]
		}
		op := operation{Kind: kinds[random.Intn(len(kinds))], Outcome: ok}
		op.Call, op.Return = int64(i*10-random.Intn(20)), int64(i*10+random.Intn(20))
		if op.Kind.writesValue() {
			op.Value = int64(i)
		}
		if op.Kind.compares() {
			op.Expected = current.Payload - int64(random.Intn(2))
		}
		switch {
		case op.Kind == read:
			op.Found = current
		case isLost(i):
			op.Outcome = unknown
			if fate := random.Intn(8); fate == 0 {
				run(op)
			} else if fate == 1 {
				delayed = append(delayed, op)
			}
		case !run(op):
			op.Outcome = unmet
		}
		history = append(history, op)
	}
	return history
}

// checkPlainly lets every unknown write stay open for ever, which takes exponential time.
func checkPlainly(history []operation) porcupine.CheckResult {
	var ops []porcupine.Operation
	for _, op := range history {
		if op.Outcome == unknown {
			op.Return = math.MaxInt64
		}
		ops = append(ops, porcupine.Operation{Input: op, Call: op.Call, Return: op.Return})
	}
	return porcupine.CheckOperationsTimeout(porcupine.Model{
		Init: func() any { return point{} },
		Step: func(before, input, _ any) (bool, any) {
			op := input.(operation)
			after, holds := apply(op, before.(point))
			if !holds {
				after = before.(point)
			}
			return op.Outcome == unknown || holds == (op.Outcome == ok), after
		},
	}, ops, hangLimit)
}

func TestAgreesWithPlainSearch(t *testing.T) {
	verdicts := map[porcupine.CheckResult]int{}
	for seed := range int64(10000) {
		random := rand.New(rand.NewSource(seed))
		history := simulate(random, 14, func(int) bool { return random.Intn(2) == 0 })
		for i := range history {
			switch op := &history[i]; {
			case random.Intn(5) > 0:
			case op.Kind == read:
				op.Found = history[random.Intn(len(history))].Found
			case op.Outcome == ok:
				op.Outcome = unmet
			case op.Outcome == unmet:
				op.Outcome = ok
			}
		}
		want := checkPlainly(history)
		verdicts[want]++
		if got := newProblem(history).check(hangLimit); got != want {
			t.Fatalf("seed %d: got %v, want %v for %v", seed, got, want, history)
		}
	}
	if verdicts[porcupine.Ok] < 1000 || verdicts[porcupine.Illegal] < 1000 {
		t.Errorf("the histories are one-sided: %v", verdicts)
	}
}

func TestDecidesHistoriesWithAnOutage(t *testing.T) {
	for seed := range int64(5) {
		history := simulate(rand.New(rand.NewSource(seed)), 130, func(i int) bool { return i > 40 && i < 85 })
		if got := newProblem(history).check(hangLimit); got != porcupine.Ok {
			t.Errorf("seed %d: got %v for a correct store", seed, got)
		}
		madeUp := found(999, 999)
		madeUp.Call, madeUp.Return = 9000, 9001
		if got := newProblem(append(history, madeUp)).check(hangLimit); got != porcupine.Illegal {
			t.Errorf("seed %d: got %v for a made-up value", seed, got)
		}
	}
}

func save(t *testing.T, history []operation) string {
	var lines bytes.Buffer
	for _, op := range history {
		if err := json.NewEncoder(&lines).Encode(op); err != nil {
			t.Fatal(err)
		}
	}
	path := filepath.Join(t.TempDir(), "history.jsonl")
	if err := os.WriteFile(path, lines.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestReportsAndVisualizesOnlyTheViolatingPoint(t *testing.T) {
	history := sequence(write(upsert, 1, ok), write(upsert, 2, ok), found(1, 1), found(2, 2), found(0, 0))
	history[2].Where = "peer 2"
	history[4].Point = 1
	path := save(t, history)
	page := filepath.Join(filepath.Dir(path), "point-0.html")

	var out strings.Builder
	passed, err := checkFile(path, hangLimit, &out)

	want := "point 0: not linearizable at 25.0 ms: read (vector 1, payload 1) at peer 2; see " + page +
		"\n2 points, 1 not linearizable, 0 undecided\n"
	if passed || err != nil || out.String() != want {
		t.Errorf("got %v, %v, %q", passed, err, out.String())
	}
	if html, err := os.ReadFile(page); err != nil || !bytes.Contains(html, []byte("upsert := 2: ok")) {
		t.Errorf("no visualization: %v", err)
	}
}

func TestTimeoutIsAFailure(t *testing.T) {
	history := []operation{found(999, 999)}
	for value := int64(1); value <= 64; value++ {
		history = append(history, write(upsert, value, ok)) // all at the same time
	}
	var out strings.Builder
	passed, err := checkFile(save(t, history), time.Millisecond, &out)
	if passed || err != nil || !strings.HasPrefix(out.String(), "point 0: undecided after 1ms") {
		t.Errorf("got %v, %v, %q", passed, err, out.String())
	}
}

func TestRejectsInvalidHistories(t *testing.T) {
	valid := `{"kind": "upsert", "value": 1, "outcome": "ok"}`
	for text, want := range map[string]string{
		``:                                   "empty",
		valid + `{"kind": "re`:               "operation 2: unexpected EOF",
		valid + valid:                        "written twice",
		`{"kind": "merge", "outcome": "ok"}`: "unknown kind",
		`{"kind": "read"}`:                   "unknown outcome",
		`{"kind": "read", "result": "ok"}`:   "unknown field",
		`{"kind": "set", "outcome": "ok"}`:   "must be positive",
		`{"kind": "read", "outcome": "ok", "call": 1}`: "before its call",
	} {
		if _, err := readHistory(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
