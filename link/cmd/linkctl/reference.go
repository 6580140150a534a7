package main

// This file has the reference sections that follow the introductions in the commands' help.

const inputReference = `
Formats:
  The extension and the content of a file decide the format, unless --input is set.

  json        a create request, or {"link_name", "query", "request"} around a request;
              several of these, in an array or in sequence; bodies of other requests
  properties  the config file of the command-line tools
  cfk         YAML with ClusterLink resources of Confluent for Kubernetes
  terraform   confluent_cluster_link and confluent_kafka_mirror_topic in HCL or JSON,
              also in plans and states
  cli         scripts with confluent kafka link create, kafka-cluster-links --create or
              curl, with the files and bodies that the script writes; scripts in
              workflows and playbooks; create requests of Ansible's uri
  markdown    all of these in code blocks, and the files that the blocks write; commands
              in back quotes or <code> that name a link and its configs. A command
              without such marks is reported as not read.

  Resources and commands are also read in the texts and objects of Terraform, and resources in the
  texts of scripts and YAML. Whatever else looks like a link gets the info not-read, in any text
  file: Pulumi, Crossplane, a program, a printed command, or YAML that can't be parsed beside a
  link. "Valid" says little about the definitions that the summary counts as mostly unknown, because
  their configs are references or were not read.

Scripts:
  - A config file is checked as a part of the command that uses the file. A problem is reported at
    the line of the config file (in JSON: "origin"), where a comment can suppress the problem.
  - The config file must be below the current directory or the script's directory. Another path, as
    in a container, is traced through a mount or a copy, or matched by name if the name is unique in
    the script's directory.
  - If containers or computers have different files at the same path, a command gets the file of the
    context, namespace, pod or host name in the command, or else no file.
  - cd, pushd and popd are not followed. Later relative paths are matched by name: a single match is
    a guess, and of several matches none is read. A path that begins with $(dirname "$0") stays
    certain.
  - After mv, or a copy of a directory, a pattern or an unknown file, each file is a guess until the
    script writes that file.
  - A config file that is passed to an unknown command may have more lines afterwards.
  - A variable, array or file that the script changes under a condition is known only in that
    branch. Conditions are if, case, &&, ||, loops, an early return, make's ifeq, and if or when in
    YAML. A function's changes count as under a condition if its calls are. The conditions of
    templates, PowerShell and batch files are taken to hold, and exit is no condition.
  - A file that a target of make changes is known in that recipe, and in the targets below that have
    it as a prerequisite. It is unknown if a prerequisite below changes it; other targets below are
    skipped. Prerequisites are taken to run in the order of their rules. $(MAKE), and a file that is
    written as $@, are not followed.
  - If some configs of a command are not read, the mode is unknown, because the tool reads the mode
    from link.mode and not from a flag.
  - A command in a function or loop is a single definition. It is also checked with the arguments of
    each call and the words of a for loop, unless the body has a branch. A command that creates no
    link is checked only as it is written.
  - --cluster, --bootstrap-server or the address of a request names a command's cluster. A variable,
    or the current cluster of confluent, means the same cluster until changed.
  - A variable that the file sets once, to plain text, is checked like that text. A problem is
    reported at the assignment (in JSON: "origin"), and a comment can suppress it there or at the
    use. Only check does this: convert and plan keep the variable.
  - Any other variable is unknown: one that is empty, a placeholder, a default or a variable of
    make; outside the branch, function or shell that sets it; and after source or eval.
  - A variable is also unknown if the script compares it in a test or a case, uses it in arithmetic,
    or passes its name to a command. A test for an empty value does not count. A comparison of a
    copy counts, also in a function; so do grep -q, expr, and an unknown program in "if PROGRAM
    $NAME", if a branch uses the variable.
  - In a script that sources a file, the value of a variable causes at most a warning.
  - A function, an alias, xargs or an unknown program may add arguments to a command, so none is
    reported as missing. What xargs, parallel or find fills in is unknown. docker, kubectl, ssh and
    sudo add nothing.
  - A variable whose name contradicts its place gets a warning, also in Terraform: $API_SECRET as
    the key, or $DEST_BOOTSTRAP as the address of the cluster $SOURCE_ID.
  - A variable without its $, NAME =value and a misspelt tool get a warning.
  - No message shows the value of a variable whose name suggests a secret, also in Terraform, or a
    word of 40 or more characters of base64.

Terraform and Kubernetes:
  - A module is read as a whole: locals, terraform.tfvars, *.auto.tfvars, the types of the clusters
    that the module creates, and the ids in data sources. A problem is reported where the value is
    written.
  - A local module is checked once for each call in the directory, with the arguments.
  - Clusters are traced through locals, arguments, data sources with an id, and a link's for_each
    over a known map or set, but not through the outputs of modules.
  - A resource with for_each or count is a single definition. It is also checked with each member of
    a known for_each, its own or that of its module's call.
  - A filter is unknown if its list, an entry or an object in it is an expression. In a folder of
    Kustomize, so is a value such as PATCHED_BY_OVERLAY, or an empty one where a value is needed.
  - A reference to an attribute of the provider must fit its field: wrong-reference.
  - An endpoint, and an API key with a managed_resource, belong to a cluster. Beside the id of
    another cluster, they cause the warning clusters-mixed. So does a KafkaRestClass that is used
    for both clusters of a link.
`

const severityReference = `
Severities:
  A rule has its full severity only if the file shows all the evidence. A problem that several
  definitions share is reported once.

  - Something missing is reported only for a whole definition. In these fragments, only wrong values
    are reported: a block of a guide that neither has the other cluster's address nor is an INBOUND
    half; a Terraform override; a command in running text; a guide's copy of a config file; a file
    without address and mode beside a script that changes links.
  - A remark after a value, in parentheses or after #, has the full severity in a file or a command,
    but is a warning in a guide's list of configs.
  - A conflict with an earlier command is reported only if both commands certainly go to the same
    cluster, with no branch, function, job or unknown command in between. Blocks of a guide are in
    order if numbered as steps, or joined by words such as "then".
  - A conflict with the configs of a link that the file creates needs the same evidence; in
    Terraform, dependencies set the order. If the command is only probably about that link, an error
    becomes a warning.
  - A link from a cluster to itself has the full severity if the ids or expressions are equal. An
    address, the selected cluster, a KafkaRestClass or a guide yields a warning.
  - The cluster of a mirror topic gets a warning if the file creates the link only on other
    clusters. So does any request to the source of a link that has no half there.
`

const limitsReference = `
Limits, and what happens beyond them:
  The length of a file is checked before reading; a stream is read up to the limit.

  definitions or a config file  1 MiB: error malformed-too-long; in a directory, a longer
                                file that defines no link is like one of another kind
  a file of another kind        1 MiB: info not-read, if it seems to be about links or brokers
  values of a Terraform module  1 MiB or 120 000 tokens in a file: info not-read
  a document of YAML            256 KiB, or about 14 000 topics: error malformed-too-long
  aliases in a file of YAML     2 MiB when expanded: error malformed-yaml
  depth of JSON                 10 000: error malformed-json
  Terraform plan or state       4 GiB or --max-bytes, with 16 MiB of links and mirror
                                topics: error malformed-too-long
  --baseline                    64 MiB: exit code 2
  .linkctl.yaml                 1 MiB: exit code 2
  links in a file               10 000: error malformed-too-many
  problems of a definition      1 000 of one severity: warning too-many-problems; 1 000
                                while reading: error malformed-too-many
  commands in a script          100 000: error malformed-command
  HCL tokens in a file          120 000: error malformed-terraform
  an expression of HCL          1 000 operators, 200 brackets deep, 1 000 digits: error
                                malformed-terraform
  expanded variables of a file  1 MiB: error malformed-too-long; for constants and the values
                                of Terraform, info not-read
  filters and jsonencode        4 MiB in a file: error malformed-yaml; in Terraform, info
                                not-read
  blocks about the provider     8 in a module: info not-read
  locals that refer to locals   20 in a row: info not-read
  uses of one definition        100 members of a for_each, calls or words of a loop: info
                                not-read, and it is checked only as it is written
  files that a script uses      1 000 searches, 4 MiB: the rest is reported as not read
  a config file found by name   5 000 files in the directory, 100 mounts in a file, a path
                                of 1 KiB: it is reported as not read
  nested shells (sh -c)         3: a command about links is reported as not read
  calls of local modules        100 per module, 10 000 in all, 10 deep: info not-read
  mirror topics of a script     200, if compared with a pattern or placeholder: info not-read
  links or topics of one name   100 in a file, 20 in a module: info not-read
  places that look like links   20 in a file: the last info says so
  lines shown with problems     10 000: later problems have only their positions
  results in SARIF              25 000: a notification counts the rest
`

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
  - A link or mirror topic that a script creates under a condition gets its steps, and a
    warning. Each target of a Makefile counts as wanted.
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

const scriptReference = `
What a script contains:
  The first lines name the cluster, the links and topics, what can't be undone, what is
  lost, damaged topics, what the plan skipped, which clients must stop or move, and the
  variables. The steps follow, and then the functions.
  If plan itself fails, plan prints a script that fails.

  Every command names a cluster. A value that no listing has is a variable, such as CLUSTER,
  or OTHER_ENVIRONMENT_DR for the environment of the other cluster of link dr.

  A script contains no secrets. Secrets, and addresses with a login or a query, come from
  variables such as SASL_JAAS_CONFIG, or SASL_JAAS_CONFIG_DR if several links need a value.
  Temporary files are private, and are removed at the end.

How a script runs:
  1. Before the first step on a link, the script lists the links, and stops unless the
     link's id and other cluster are as in the listing. On the other cluster, the link must
     lead back.
  2. Before each action, the script lists the topics, on both clusters if the plan uses
     both. Finished topics are skipped, so the script can be run again. An unexpected
     status stops the script, unless it has begun to change topics.
  3. Failovers come first, wait for no other step, and are all tried. If plan inferred the
     outage from the listing and the link works again, the failovers are not made.
  4. Any other failed command ends the script. But a topic that can't reach the goal is set
     aside: the script finishes the others, names it with a hint at the end, and fails. Such
     a topic has vanished, is rejected or FAILED, still waits after five minutes, or shows
     lost records or diverged logs. The script withdraws the restore of the last kind.
     Kafka's tools show no reasons, and a rejection by them ends the script.
  5. Before a truncation, the script counts the records again. Records that arrive between
     counting and truncating are not seen, so stop the producers first.
  6. Before a reversal, the script waits until each partition has a known lag of at most
     --max-lag; the source stays writable. When no lag has fallen for a minute, the topics
     still behind are set aside. A list shows an unknown lag as 0, so each topic is described
     until its lag is small; if that fails, the script warns, and the listed lag decides.
  7. At the end, the script lists the topics again, even if the plan has no steps.

  Steps, the progress and reasons of waits, and a summary go to stderr. Only a script that
  counts writes to stdout, and such a script has no other steps.

The exit code of a script:
  The code is 0 only if all that was selected has reached the goal, or was counted.
  Whatever the plan skipped is named at the end, with exit code 1.
  - With --goal, every topic of a planned link must be at the goal, even a topic that the
    listing lacked; select fewer with --topic. But if no listed topic had the status of an
    unlisted topic, as after --mirror-status, that topic is only named. Here, ACTIVE and
    the statuses that hide ACTIVE count as the same status.
  - With --to, the script checks the topics that were listed as PAUSED or STOPPED, but does
    not compare configs again.
  - Without --link, a link with no listed topic and no sign of an outage is not selected. A
    note names the link.

If the listings lack the link's id:
  The id is in the list of links, but not in the output of link describe. Without the id,
  plan warns, unless an answer of the REST API names the cluster. The script then acts on
  the cluster that you name, if each selected topic is a mirror topic of the link and the
  times of the statuses don't all differ from the listing (five are compared, with confluent
  only). That does not prove the cluster. So add the list of links, or set LINK_ID_DR and
  OTHER_CLUSTER_DR to the ids that the list shows for link dr.
`
