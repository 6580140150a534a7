# This file is only for shellcheck, which must see the parts together because they share variables.
# shell.go says how the other files become a script.

# script.go writes these options and variables, and the commands that use $configs.
set -euf
total=$1 left_out=$2 result=$3 link=$4 here=$5 names=$6

. ./finish.sh
. ./add_unlisted.sh
. ./look.sh
. ./lacks_id.sh
. ./same_link.sh
. ./states.sh
. ./as_listed.sh
. ./failed.sh
. ./choose.sh
. ./at_goal.sh
. ./may_sync_acls.sh
. ./still_broken.sh
. ./same_time.sh
. ./loses_at_most.sh
. ./wait_for.sh
. ./wait_for_lag.sh
if [ "$7" = confluent ]; then
  . ./confluent/objects.sh
  . ./confluent/rows.sh
  . ./confluent/ids.sh
  . ./confluent/accepted.sh
  . ./confluent/reason.sh
  . ./confluent/lags.sh
  . ./confluent/syncs_acls.sh
  . ./confluent/ask_why.sh
  . ./confluent/config_line.sh
else
  . ./platform/objects.sh
  . ./platform/rows.sh
  . ./platform/ids.sh
  . ./platform/accepted.sh
  . ./platform/reason.sh
  . ./platform/lags.sh
  . ./platform/syncs_acls.sh
  . ./platform/ask_why.sh
  . ./platform/config_line.sh
fi > "$configs"
