package main

import (
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
)

// problem is the history of one point, prepared for Porcupine.
type problem struct {
	model porcupine.Model
	steps []porcupine.Operation
}

func newProblem(history []operation) problem {
	history = resolve(history)
	sort.SliceStable(history, func(i, j int) bool { return history[i].Call < history[j].Call })

	var end int64
	compared := map[int64]bool{}
	for i, op := range history {
		if i == 0 || op.Return >= end {
			end = op.Return + 1
		}
		if op.Kind.compares() {
			compared[op.Expected] = true
		}
	}

	// Unknown writes are interchangeable if they differ only in a value that nothing refers to.
	type class struct {
		kind            kind
		expected, value int64
	}
	latest := map[class]int{}
	unknownWrites := 0
	var steps []porcupine.Operation
	var rows timeline
	for _, op := range history {
		in := step{operation: op, twin: -1}
		if op.Outcome == unknown {
			key := class{kind: op.Kind, expected: op.Expected}
			if compared[op.Value] {
				key.value = op.Value
			}
			if twin, found := latest[key]; found {
				in.twin = twin
			}
			in.index, latest[key] = unknownWrites, unknownWrites
			unknownWrites++
			op.Return = end + 1
		}
		steps = append(steps, porcupine.Operation{
			ClientId: rows.place(op), Input: in, Call: op.Call, Return: op.Return, Metadata: op.Where,
		})
	}
	steps = append(steps, porcupine.Operation{Input: step{end: true}, Call: end, Return: end})
	return problem{newModel(unknownWrites), steps}
}

// resolve drops the operations that say nothing about the point. An unknown write whose value was
// read becomes a successful one that returned with the first such read.
func resolve(history []operation) []operation {
	firstRead := map[int64]int64{}
	for _, op := range history {
		if op.Kind == read && op.Outcome == ok {
			for _, value := range []int64{op.Found.Vector, op.Found.Payload} {
				if at, found := firstRead[value]; !found || op.Return < at {
					firstRead[value] = op.Return
				}
			}
		}
	}
	var resolved []operation
	for _, op := range history {
		if op.Outcome == failed || (op.Kind == read && op.Outcome != ok) {
			continue
		}
		at, wasRead := firstRead[op.Value]
		if op.Outcome == unknown && op.Kind.writesValue() && wasRead && at >= op.Call {
			op.Outcome, op.Return = ok, at
			op.Where += ", unknown until it was read"
		}
		resolved = append(resolved, op)
	}
	return resolved
}

// timeline holds the time until which each row of the visualization is occupied.
type timeline []int64

// place returns the first free row. Operations must arrive in the order of their calls.
func (t *timeline) place(op operation) int {
	for row, until := range *t {
		if until < op.Call {
			(*t)[row] = op.Return
			return row
		}
	}
	*t = append(*t, op.Return)
	return len(*t) - 1
}

func (p problem) check(timeout time.Duration) porcupine.CheckResult {
	return porcupine.CheckOperationsTimeout(p.model, p.steps, timeout)
}

// diagnose returns the first operation that the longest partial linearization lacks, and the input
// of the visualization. The problem must be illegal.
func (p problem) diagnose(timeout time.Duration) (operation, porcupine.LinearizationInfo) {
	_, info := porcupine.CheckOperationsVerbose(p.model, p.steps, timeout)
	placed := map[step]bool{}
	for _, partial := range info.PartialLinearizationsOperations()[0] {
		known := map[step]bool{}
		for _, op := range partial {
			if in := op.Input.(step); in.Outcome != unknown {
				known[in] = true
			}
		}
		if len(known) > len(placed) {
			placed = known
		}
	}
	var first operation
	for _, op := range p.steps {
		in := op.Input.(step)
		if !in.end && in.Outcome != unknown && !placed[in] && (first.Kind == "" || in.Return < first.Return) {
			first = in.operation
		}
	}
	return first, info
}
