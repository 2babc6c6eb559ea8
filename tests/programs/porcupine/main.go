// Checks with Porcupine that the operations on the registers of a chaos run are linearizable.
//
// Usage: porcupine history.jsonl
//
// A register is a znode. The order of the lines is the order in time. tests/chaos/registers.ts
// writes them.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"time"

	"github.com/anishathalye/porcupine"
)

type call struct {
	ID       int
	Client   int
	Register string
	Kind     string // "read", "write", or "end" for the end of the history
	Value    string
	Expected int // the version that a write demands; -1 for any
}

type reply struct {
	ID      int
	Value   string
	Version int
	Refused bool // with BADVERSION
	unknown bool
}

type state struct {
	value   string
	version int
	ended   bool
}

const timeout = time.Minute

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("Usage: porcupine history.jsonl")
	}
	names, registers := read(os.Args[1])
	answered, unknown := 0, 0
	for _, name := range names {
		operations := registers[name]
		for _, operation := range operations {
			if operation.Output.(reply).unknown {
				unknown++
			} else if operation.Input.(call).Kind != "end" {
				answered++
			}
		}
		model := modelOf(operations)
		switch result, info := porcupine.CheckOperationsVerbose(model, operations, timeout); result {
		case porcupine.Illegal:
			page := filepath.Join(filepath.Dir(os.Args[1]), "porcupine.html")
			must(porcupine.VisualizePath(model, info, page))
			log.Fatalf("%s is not linearizable: see %s", name, page)
		case porcupine.Unknown:
			log.Fatalf("found no order for %s within %s", name, timeout)
		}
	}
	if answered == 0 {
		log.Fatal("no operation on a register was answered, so the history proves nothing")
	}
	fmt.Printf("%d answered operations and %d writes without an answer are linearizable\n", answered, unknown)
}

// A write without a reply stays open beyond the end of the history. It takes effect at any time
// after its call, or it comes after the end, which stands for never.
func modelOf(operations []porcupine.Operation) porcupine.Model {
	// Each version is made once, so such a write has made none that another one was told.
	// Without this shortcut, the search tries all subsets of them at each step.
	told := map[int]bool{}
	for _, operation := range operations {
		if out := operation.Output.(reply); operation.Input.(call).Kind == "write" && !out.unknown && !out.Refused {
			told[out.Version] = true
		}
	}
	return porcupine.Model{
		Init: func() any { return state{} },
		Step: func(before, input, output any) (bool, any) {
			now, in, out := before.(state), input.(call), output.(reply)
			matches := in.Expected == -1 || in.Expected == now.version
			next := state{value: in.Value, version: now.version + 1}
			switch {
			case now.ended || in.Kind == "end":
				return true, state{ended: true}
			case in.Kind == "read":
				return out.Value == now.value && out.Version == now.version, now
			case out.unknown:
				return matches && !told[next.version], next
			case out.Refused:
				return !matches, now
			default:
				return matches && out.Version == next.version, next
			}
		},
		DescribeOperation: func(input, output any) string { return fmt.Sprintf("%+v: %+v", input, output) },
	}
}

// Returns the registers in the order of their first calls, and their operations. Times are numbers
// of lines.
func read(path string) ([]string, map[string][]porcupine.Operation) {
	file, err := os.Open(path)
	must(err)
	defer file.Close()
	decoder := json.NewDecoder(bufio.NewReader(file))
	var calls []porcupine.Operation
	indexOf := map[int]int{}
	var line int64
	for line = 1; ; line++ {
		var entry struct {
			Call  *call
			Reply *reply
		}
		if err := decoder.Decode(&entry); err == io.EOF {
			break
		} else if err != nil {
			log.Fatalf("Cannot read line %d of %s: %v", line, path, err)
		}
		if in := entry.Call; in != nil {
			indexOf[in.ID] = len(calls)
			calls = append(calls, porcupine.Operation{ClientId: in.Client, Input: *in, Call: line})
		} else if out := entry.Reply; out != nil {
			index, isCalled := indexOf[out.ID]
			if !isCalled {
				log.Fatalf("Cannot read line %d of %s: the reply has no call", line, path)
			}
			calls[index].Output, calls[index].Return = *out, line
		}
	}
	var names []string
	registers := map[string][]porcupine.Operation{}
	for _, operation := range calls {
		in := operation.Input.(call)
		if operation.Output == nil {
			if in.Kind == "read" {
				continue
			}
			operation.Output, operation.Return = reply{unknown: true}, line+1
		}
		if registers[in.Register] == nil {
			names = append(names, in.Register)
			end := porcupine.Operation{Input: call{Kind: "end"}, Call: line, Output: reply{}, Return: line}
			registers[in.Register] = []porcupine.Operation{end}
		}
		registers[in.Register] = append(registers[in.Register], operation)
	}
	return names, registers
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
