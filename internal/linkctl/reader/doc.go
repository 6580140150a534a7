// Package reader converts link definitions in files to requests, in which each value has its
// offset in the file.
//
// It reads the JSON body of a create request, alone or in an envelope with the link's name;
// Java properties, the config file of the command-line tools; CFK's ClusterLink resources in
// YAML; Terraform's confluent_cluster_link, as HCL or in a plan; and the commands that create
// links, also in code blocks of Markdown, steps of workflows and tasks of Ansible. [Write] writes
// a definition in these formats, except Markdown.
//
// A resource or a command becomes the request that its tool sends, if that is publicly known.
// The package runs and fetches nothing: references that it can't replace stay as placeholders.
//
// It has no state, and checks only the syntax; package validate checks the requests. Its
// functions are safe for concurrent use.
package reader
