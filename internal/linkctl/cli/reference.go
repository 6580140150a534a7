package cli

// This file has the reference sections that follow the introductions in the commands' help.

const halvesReference = `
Expressions:
  Halves get a warning if both connect to the same variable, use the same API key, or are created
  through the same rest_endpoint or KafkaRestClass. For the uses of a for_each, function or loop,
  only known values are compared. Two clusters of Confluent Cloud can share an address: if yours do,
  suppress pair-one-bootstrap.

Halves that check and graph compare:
  Both commands look for halves within a script, a guide, a Terraform module with the local modules
  that it calls, or the ClusterLink resources of a directory. Each problem names the line of the
  other half.

  The rules of pair apply in full if two definitions have the same name, and name each other's
  cluster by the same id, address or expression. The definitions may come from a for_each over a
  known map or set, of the link or of its module's call.

  Errors become warnings if the match is only probable, because the definitions
  - are in a guide, use the selected cluster or a guessed config file, or have a count that may be
    0;
  - are separated by a branch, a function or an unknown command;
  - come from the calls of a shell function or the words of a for loop;
  - are resources in sibling directories;
  - are in unrelated files, which only graph compares; or
  - have clusters that fit in part or can't be compared, but are the only two definitions with that
    name, and have modes that need another half.

  Definitions with fitting clusters and modes, but different names, get a warning.

  Definitions are not compared if the clusters are unrelated, the link is deleted in between, or
  there are several candidates for the other half.

  Halves are not compared, AND THE OUTPUT DOES NOT SAY SO, if a single definition yields both in any
  other way: by count, a for expression that computes values, a while loop, a function or loop that
  is nested or contains a branch, shift or return.
`

const graphReference = `
What the graph contains:
  - Clusters are identified by id. A cluster that only a shell variable or a reference such as
    confluent_kafka_cluster.east.id names is shown as "?", and its cycles and conflicts are not
    found. For Terraform, pass a state or a plan that has the ids.
  - Each member of a known for_each is a link.
  - Mirror topics that commands or resources create are compared within each file, as by check, but
    not with the topics that filters select.
  - A dry run is skipped if another definition has the same link.
  - Two links with the same name and cluster are no conflict if they may be alternatives: a script
    has a branch, function, unknown command or deletion in between, or a module has a count that may
    be 0 or a for_each with a condition.
`

const convertReference = `
Notes:
  Flags, fields and operations that the output lacks get a note too. Another spelling of a login
  gets no note, because the meaning is the same.

References:
  - References are $KEY in a script, also for envsubst, var.key in Terraform, and a secretRef. In
    JSON, in properties and in single quotes, a dollar sign is text. There, $NAME or ${NAME} gets a
    note, except within a password.
  - Quotes don't protect a reference of make or Compose, or $(NAME) in YAML. In a Makefile, a
    Compose file and the command of a container of Kubernetes, $$ means $, also in a guide.
  - A reference with several values, such as each.key or a variable that is set again, becomes a
    separate variable for each link.
  - Formats other than Terraform and scripts get the text of a reference, with a note.

Writing a script:
  - The script stops if a required variable is not set, also one within $(...), or if a command
    fails whose output is a part of a config.
  - Each cluster without an id requires a variable if FILE has confluent kafka cluster use, or shows
    several clusters, even with --item. Signs of several clusters are different ids, addresses, REST
    classes or targets of flows, and two links with the same name.
  - Other links go to the active cluster, and a note names the lost address, context or flow. Each
    of several such links has an optional variable for another cluster.

Writing Terraform:
  The output is a whole module: run terraform init, then terraform apply, which asks for the
  variables. Missing ids, addresses and API keys become variables, and so does <Kafka API Key>. The
  provider logs in only with an API key, and accepts 13 other configs. The second half of a link
  waits for the first half.

Writing resources of Confluent for Kubernetes:
  Each link gets separate Secrets. A config without a field in the resource goes to spec.configs.
  Add the kafkaRestClassRef that the comment in the output asks for.

Reading MirrorMaker's properties:
  - FILE must be a file for connect-mirror-maker.sh. For a connector or a resource of Strimzi, the
    error says how to write such a file.
  - A link's filters match only names and prefixes, so other expressions select less. Two exceptions
    get a note: MirrorMaker's internal topics, and a dot without a backslash.

ACLs:
  - MirrorMaker only adds ACLs, but a link also DELETES ACLs of the destination that match the
    link's filters. So the link syncs ACLs only if FILE sets sync.topic.acls.enabled=true, and then
    only the ACLs that allow reading the copied topics or deny something on these topics.
  - The prototype of cluster mirrors DELETES every ACL of the destination that the mirror does not
    copy, and no known config switches that off. Read the note before you run the script.
`

const comparisonReference = `
Comparing definitions with existing links:
  - A config, link or mirror topic that the definitions lack stays unchanged.
  - A link or mirror topic that a plan of Terraform deletes or replaces on the listed cluster
    gets a warning, which changes no exit code. No step deletes it.
  - If a part of a link's configs was not read, no step sets a config of that link or
    creates one of its mirror topics, and the exit code is 1. The unread part may override
    the rest. linkctl check shows which part it is. Existing topics still get their verbs.
  - A link or mirror topic gets no step if a template, an override file, an edit of the
    config file or the kustomization in its own folder may change it. Nor do mirrorTopics
    that a patch among the passed files names. The exit code is 1.
  - Nothing is searched. What other overlays, -var-file or an unknown command might add
    gets one warning, which changes no exit code. Pass the finished definition to be sure.
  - No step turns the ACL sync of a link on while one of its mirror topics is not listed as
    ACTIVE, as after a failover. Its other changes stay, and the exit code is 1. A new link
    with that sync gets a warning.
  - A config or status in Terraform's ignore_changes gets no step if its link or topic exists.
  - A link or mirror topic that a script creates under a condition gets its steps, and a
    warning. There is no warning if the condition is an earlier exit. Each target of a
    Makefile counts as wanted.
  - A definition for another cluster, such as the other half of a link, gets no step. Make
    a separate plan for that cluster.
  - A definition that may be for another cluster gets no step. An error says what is
    needed to decide, usually --cluster.
  - A cluster that is named by an expression or an address gets no step until the id is
    known: from terraform.tfvars, a local, a data source, an assignment in the script, or
    --resolve var.dr_cluster=lkc-west. If only a single such cluster defines the listed
    links, doctor compares the links and warns, but prints no commands.
  - If no listing names a cluster and only a single id in the definitions fits, commands
    go to that cluster. Irreversible commands need --cluster, since the id is a guess.
  - A config whose value is an expression is not compared; a new link reads the value from
    a variable. To compare the values, pass the output of terraform show -json for a plan.
  - An invalid value blocks the steps for the link's configs and mirror topics, except
    failovers.
  - Some configs work only together, such as a mechanism and a login, or automatic creation
    and the prefix. If either gets no step, neither does, and a problem names both. An
    address that is an expression blocks no other config.
  - A secret is not compared, but is sent again when the address or a security config
    changes.
`
