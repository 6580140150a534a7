package reader

import (
	"maps"
	"path"
)

// inputs returns the values in the files of variables that Terraform reads by itself. Later files override earlier ones,
// so a file that can't be read makes the values before it unknown.
func (w *workspace) inputs(dir string) map[string]value {
	values := map[string]value{}
	names := []string{path.Join(dir, "terraform.tfvars"), path.Join(dir, "terraform.tfvars.json")}
	names = append(names, w.list(dir, ".auto.tfvars", ".auto.tfvars.json")...)
	for _, name := range names {
		inFile, ok := w.readVariables(name)
		if !ok {
			clear(values)
		}
		maps.Copy(values, inFile)
	}
	return values
}

// rootScope returns the scope of a module that no other one calls. Root is its [Context.Module].
func rootScope(m *module, root string) *scope {
	s := &scope{module: m, values: m.inputs, root: root}
	if len(m.inputs) > 0 {
		s.notApplied = "Terraform's -var and -var-file, which override terraform.tfvars and *.auto.tfvars"
	}
	return s
}

// readVariables returns the values in a file of variables, and false if the file exists but can't be read.
func (w *workspace) readVariables(name string) (map[string]value, bool) {
	values := map[string]value{}
	inHCL, inJSON, ok := w.parseFile(name)
	if inHCL != nil {
		for variable, a := range inHCL.top.Attributes {
			values[variable] = value{file: inHCL, expr: a.Expr}
		}
	}
	if inJSON != nil {
		for _, f := range inJSON.Fields {
			values[f.Name] = value{file: &hclFile{name: name}, node: f.Value}
		}
	}
	return values, ok
}
