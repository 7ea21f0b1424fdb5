// Command linearizability checks with Porcupine that the history of each point is linearizable.
//
//	linearizability [-timeout DURATION] HISTORY
//
// It prints a line for each point that fails, and writes visualizations of the first violations
// next to the history. The exit code is 0 if all points are linearizable, 1 if one is not or could
// not be decided in time, and 2 after an error.
package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// One defect usually shows on many points.
const maxVisualizations = 5

func main() {
	timeout := flag.Duration("timeout", time.Minute, "time limit for each point")
	flag.Parse()
	if flag.NArg() != 1 || *timeout <= 0 {
		fmt.Fprintln(os.Stderr, "usage: linearizability [-timeout DURATION] HISTORY")
		os.Exit(2)
	}
	passed, err := checkFile(flag.Arg(0), *timeout, os.Stdout)
	if err != nil {
		fmt.Fprintln(os.Stderr, "linearizability:", err)
		os.Exit(2)
	}
	if !passed {
		os.Exit(1)
	}
}

// checkFile returns whether every point of the history was found to be linearizable.
func checkFile(path string, timeout time.Duration, out io.Writer) (bool, error) {
	file, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer file.Close()
	byPoint, err := readHistory(file)
	if err != nil {
		return false, err
	}
	var ids []int64
	for id := range byPoint {
		ids = append(ids, id)
	}
	slices.Sort(ids)

	illegal, undecided := 0, 0
	for _, id := range ids {
		p := newProblem(byPoint[id])
		switch p.check(timeout) {
		case porcupine.Ok:
		case porcupine.Unknown:
			undecided++
			fmt.Fprintf(out, "point %d: undecided after %v\n", id, timeout)
		case porcupine.Illegal:
			illegal++
			op, info := p.diagnose(timeout)
			line := fmt.Sprintf("point %d: not linearizable at %.1f ms: %v at %s",
				id, float64(op.Return)/1e6, op, op.Where)
			if illegal <= maxVisualizations {
				page := filepath.Join(filepath.Dir(path), fmt.Sprintf("point-%d.html", id))
				if err := porcupine.VisualizePath(p.model, info, page); err != nil {
					return false, err
				}
				line += "; see " + page
			}
			fmt.Fprintln(out, line)
		}
	}
	fmt.Fprintf(out, "%d points, %d not linearizable, %d undecided\n", len(ids), illegal, undecided)
	return illegal+undecided == 0, nil
}
