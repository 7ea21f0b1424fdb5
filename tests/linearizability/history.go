package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// kind is the type of an operation.
type kind string

const (
	read     kind = "read"
	upsert   kind = "upsert"    // writes the vector and the payload
	insert   kind = "insert"    // upserts if the point is absent
	upsertIf kind = "upsert_if" // upserts if the payload is the expected one
	set      kind = "set"       // writes the payload if the point exists
	setIf    kind = "set_if"    // writes the payload if it is the expected one
	remove   kind = "delete"
	removeIf kind = "delete_if" // deletes the point if the payload is the expected one
)

func (k kind) writesValue() bool {
	return k == upsert || k == insert || k == upsertIf || k == set || k == setIf
}

func (k kind) compares() bool {
	return k == upsertIf || k == setIf || k == removeIf
}

// outcome is what a client knows about its operation.
type outcome string

const (
	ok      outcome = "ok"      // it took effect between call and return
	unmet   outcome = "unmet"   // its condition was false at some time between call and return
	failed  outcome = "failed"  // it never takes effect
	unknown outcome = "unknown" // it takes effect at any time after its call, or never
)

// point is the content of a point: the values of the writes that its two parts come from. The zero
// value is an absent point.
type point struct {
	Vector  int64 `json:"vector"`
	Payload int64 `json:"payload"`
}

func (p point) exists() bool {
	return p != point{}
}

func (p point) String() string {
	if !p.exists() {
		return "absent"
	}
	return fmt.Sprintf("(vector %d, payload %d)", p.Vector, p.Payload)
}

// operation is one line of a history. Times are nanoseconds of one monotonic clock.
type operation struct {
	Point    int64   `json:"point"`
	Kind     kind    `json:"kind"`
	Value    int64   `json:"value"` // positive, and unique among the writes of a point
	Expected int64   `json:"expected"`
	Found    point   `json:"found"`
	Outcome  outcome `json:"outcome"`
	Call     int64   `json:"call"`
	Return   int64   `json:"return"`
	Where    string  `json:"where"`
}

func (o operation) String() string {
	if o.Kind == read {
		return fmt.Sprintf("read %v", o.Found)
	}
	text := string(o.Kind)
	if o.Kind.compares() {
		text += fmt.Sprintf(" %d", o.Expected)
	}
	if o.Kind.writesValue() {
		text += fmt.Sprintf(" := %d", o.Value)
	}
	return fmt.Sprintf("%s: %s", text, o.Outcome)
}

func (o operation) validate() error {
	switch {
	case !o.Kind.writesValue() && o.Kind != read && o.Kind != remove && o.Kind != removeIf:
		return fmt.Errorf("unknown kind %q", o.Kind)
	case o.Outcome != ok && o.Outcome != unmet && o.Outcome != failed && o.Outcome != unknown:
		return fmt.Errorf("unknown outcome %q", o.Outcome)
	case o.Kind.writesValue() && o.Value <= 0:
		return errors.New("the value must be positive")
	case o.Return < o.Call:
		return errors.New("it returns before its call")
	}
	return nil
}

// readHistory parses one JSON object per operation, and groups the operations by point.
func readHistory(input io.Reader) (map[int64][]operation, error) {
	decoder := json.NewDecoder(input)
	decoder.DisallowUnknownFields()
	byPoint := map[int64][]operation{}
	written := map[[2]int64]bool{}
	for number := 1; ; number++ {
		var op operation
		err := decoder.Decode(&op)
		if err == io.EOF {
			break
		}
		if err == nil {
			err = op.validate()
		}
		if err != nil {
			return nil, fmt.Errorf("operation %d: %w", number, err)
		}
		if op.Kind.writesValue() {
			key := [2]int64{op.Point, op.Value}
			if written[key] {
				return nil, fmt.Errorf("operation %d: value %d is written twice", number, op.Value)
			}
			written[key] = true
		}
		byPoint[op.Point] = append(byPoint[op.Point], op)
	}
	if len(byPoint) == 0 {
		return nil, errors.New("the history is empty")
	}
	return byPoint, nil
}
