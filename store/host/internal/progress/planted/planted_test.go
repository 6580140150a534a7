package planted

import (
	"encoding/json/v2"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
)

var (
	seeds  = flag.Int("planted.seeds", 0, "the number of seeds within which TestProgress must find each fault")
	sweeps = flag.Bool("planted.sweep", false, "require that the quick size of TestSweep finds each planted race")
)

// variable is the environment variable that names the fault.
const variable = "CLUSTERLINK_PLANTED_FAULT"

func TestEachFaultHasItsFunction(t *testing.T) { plantAll(t) }

func TestProgressFindsEachFault(t *testing.T) {
	if *seeds == 0 {
		t.Skip("needs -planted.seeds, which the job progress sets")
	}

	binary := build(t, "..", plantAll(t))
	for _, f := range ofProgress() {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			for seed := range *seeds {
				verdict := play(t, binary, f.name, seed)
				if verdict == "" || !strings.Contains(verdict, f.says) {
					continue
				}
				if without := play(t, binary, "", seed); without != "" {
					t.Fatalf("seed %d also fails without the fault: %s", seed, without)
				}
				t.Logf("seed %d: %.200s", seed, verdict)
				return
			}
			t.Errorf("none of %d seeds finds the fault", *seeds)
		})
	}
}

var firstMessage = regexp.MustCompile(`progress_test\.go:\d+: (.*)`)

// play returns why a seed fails with a fault, or "" if it passes.
func play(t *testing.T, binary, fault string, seed int) (verdict string) {
	cmd := exec.CommandContext(t.Context(), binary, "-test.run=^TestProgress$", "-rapid.checks=1", fmt.Sprint("-rapid.seed=", seed))
	drawsLarge := func(setting string) bool { return strings.HasPrefix(setting, "RAPID_CHECKS=") }
	cmd.Env = append(slices.DeleteFunc(os.Environ(), drawsLarge), variable+"="+fault)
	output, err := cmd.CombinedOutput()
	if err == nil {
		return ""
	}

	match := firstMessage.FindSubmatch(output)
	if match == nil {
		t.Fatalf("seed %d ends without a verdict: %v\n%s", seed, err, output)
	}
	return string(match[1])
}

func TestTheQuickSweepFindsEachRace(t *testing.T) {
	if !*sweeps {
		t.Skip("needs -planted.sweep, which the job progress sets")
	}

	binary := build(t, "../../sweep", plantAll(t))
	if verdicts := sweep(t, binary, ""); len(verdicts) > 0 {
		t.Fatalf("the sweep also fails without a fault: %q", verdicts)
	}
	for _, f := range races {
		t.Run(f.name, func(t *testing.T) {
			verdicts := sweep(t, binary, f.name)
			found := slices.DeleteFunc(slices.Clone(verdicts), func(verdict string) bool { return !strings.Contains(verdict, f.says) })
			if len(found) == 0 {
				t.Fatalf("no case says %s; the verdicts are %q", f.says, verdicts)
			}
			t.Logf("%d cases find it, such as: %s", len(found), found[0])
		})
	}
}

var verdictOfCase = regexp.MustCompile(`FAULT .*`)

// sweep plays the quick size with a fault, and returns why cases fail.
func sweep(t *testing.T, binary, fault string) (verdicts []string) {
	cmd := exec.CommandContext(t.Context(), binary, "-test.run=^TestSweep$")
	cmd.Env = append(os.Environ(), testsize.Variable+"=0", variable+"="+fault)
	output, err := cmd.CombinedOutput()
	verdicts = verdictOfCase.FindAllString(string(output), -1)
	if err != nil && len(verdicts) == 0 {
		t.Fatalf("the sweep ends without a verdict: %v\n%s", err, output)
	}
	return verdicts
}

// plantAll returns the files that have a fault, with their new text, by their paths.
func plantAll(t *testing.T) map[string]string {
	edited := map[string]string{}
	for _, f := range slices.Concat(ofProgress(), races) {
		for _, e := range f.edits {
			if err := e.plant(f.name, edited); err != nil {
				t.Fatalf("the fault %q: %v", f.name, err)
			}
		}
	}
	return edited
}

// plant adds the edit to the file that has its function.
func (e edit) plant(faultName string, edited map[string]string) error {
	dir, err := filepath.Abs(filepath.Join("../../../..", e.dir))
	if err != nil {
		return err
	}
	paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		return err
	}

	name := e.function[strings.Index(e.function, ".")+1:]
	for _, path := range slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
		text, isEdited := edited[path]
		if !isEdited {
			content, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			text = string(content)
		}
		if !strings.Contains(text, " "+name+"(") {
			continue
		}

		file, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && nameOf(f) == e.function {
				code := fmt.Sprintf("\nif os.Getenv(%q) == %q {\n%s\n}\n", variable, faultName, e.code)
				head, body := file.Name.End()-file.FileStart, f.Body.Lbrace+1-file.FileStart
				edited[path] = text[:head] + missingImports(file, code) + text[head:body] + code + text[body:]
				return nil
			}
		}
	}
	return fmt.Errorf("%s has no function %s; change the fault in faults_test.go", dir, e.function)
}

func nameOf(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	receiver := f.Recv.List[0].Type
	if pointer, ok := receiver.(*ast.StarExpr); ok {
		receiver = pointer.X
	}
	return fmt.Sprint(receiver, ".", f.Name.Name)
}

// missingImports returns the declarations that code needs in a file.
func missingImports(file *ast.File, code string) (declarations string) {
	const module = "github.com/clusterlink-go/clusterlink/"
	for _, path := range []string{"errors", "os", "slices", "time", module + "fsm", module + "link", module + "store"} {
		isUsed := regexp.MustCompile(`[^.\w]` + filepath.Base(path) + `\.`).MatchString(code)
		isImported := slices.ContainsFunc(file.Imports, func(spec *ast.ImportSpec) bool { return spec.Path.Value == `"`+path+`"` })
		if isUsed && !isImported {
			declarations += fmt.Sprintf("\nimport %q\n", path)
		}
	}
	return declarations
}

// build returns the path of the tests of a package, with these files in place of the checkout's.
func build(t *testing.T, pkg string, edited map[string]string) (binary string) {
	dir := t.TempDir()
	write := func(name string, content []byte) (path string) {
		path = filepath.Join(dir, name)
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}

	replace := map[string]string{}
	for path, text := range edited {
		replace[path] = write(fmt.Sprint(len(replace), ".go"), []byte(text))
	}
	overlay, err := json.Marshal(struct{ Replace map[string]string }{replace})
	if err != nil {
		t.Fatal(err)
	}

	binary = filepath.Join(dir, "planted.test")
	cmd := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-overlay", write("overlay.json", overlay), "-o", binary, pkg)
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("the faults don't fit the library; change them in faults_test.go: %v\n%s", err, output)
	}
	return binary
}
