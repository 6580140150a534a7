package lint

import (
	"path"
	"path/filepath"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

// commands is what the commands in all documents show about files of configs. Such a file may be only a part of a
// definition, or a change of one.
type commands struct {
	// scripts maps the path of a config file to the script that uses it.
	scripts map[string]string
	// names has the names of config files, whatever their folders are.
	names map[string]bool
	// open has the folders of scripts that change links or use a config file that was not found, and the folders above them.
	open map[string]bool
	// byAddress has the first requests with each value of bootstrap.servers.
	byAddress map[string][]*link.CreateRequest
}

// maxSameAddress is how many commands are compared with a block of a guide.
const maxSameAddress = 20

func commandsOf(docs []*Document) *commands {
	c := &commands{scripts: map[string]string{}, names: map[string]bool{}, open: map[string]bool{}, byAddress: map[string][]*link.CreateRequest{}}
	for _, d := range docs {
		if d.Read != nil {
			c.add(d)
		}
	}
	return c
}

func (c *commands) add(d *Document) {
	dir := filepath.Dir(d.Name)
	for _, name := range d.Read.SettingsFiles() {
		c.names[path.Base(name)] = true
		c.scripts[filepath.Join(dir, filepath.FromSlash(name))] = d.Name
	}

	open := slices.ContainsFunc(d.Read.Operations, func(o reader.Operation) bool { return o.Name == link.OpAlterConfigs })
	for i := range d.Read.Items {
		item := &d.Read.Items[i]
		c.names[path.Base(item.Unread())] = true
		open = open || item.Unread() != ""

		address, _ := item.Request.Value("bootstrap.servers")
		if d.Format == reader.CLI && address != "" && len(c.byAddress[address]) < maxSameAddress {
			c.byAddress[address] = append(c.byAddress[address], item.Request)
		}
	}

	if open {
		c.open[dir] = true
		c.open[filepath.Dir(dir)] = true
	}
}

// mayComplete reports whether a definition is probably a file of configs to which a command adds, or that changes a link.
func (c *commands) mayComplete(d *Definition) bool {
	switch {
	case !d.Defines():
		return false
	case d.Format == reader.Markdown:
		return d.Item.Name == "" && c.sends(d.Item.Request)
	case d.Format != reader.Properties || d.Dir == "":
		return false
	}

	dir := filepath.Dir(d.Name)
	besideScript := c.open[dir] || c.open[filepath.Dir(dir)]
	return c.names[filepath.Base(d.Name)] || besideScript && !saysHowToConnect(d.Item.Request)
}

// sends reports whether the command of a script has all configs of a request, and more.
func (c *commands) sends(r *link.CreateRequest) bool {
	address, _ := r.Value("bootstrap.servers")
	return slices.ContainsFunc(c.byAddress[address], func(command *link.CreateRequest) bool {
		return len(command.Configs) > len(r.Configs) && hasKeysOf(command, r)
	})
}

func hasKeysOf(whole, part *link.CreateRequest) bool {
	return !slices.ContainsFunc(part.Configs, func(c link.Config) bool { return whole.Lookup(c.Name) == nil })
}

func saysHowToConnect(r *link.CreateRequest) bool {
	return r.Lookup("bootstrap.servers") != nil || r.Lookup("link.mode") != nil || r.Lookup("connection.mode") != nil
}
