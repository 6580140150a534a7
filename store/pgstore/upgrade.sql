-- Completes a schema that is new, renamed or made by an earlier version. The program inserts the quoted name of the
-- schema and a random id.
--
-- Earlier versions may use the schema meanwhile and later, with the privileges that they have. So there is no further
-- table or function, each function keeps its arguments and results, and the format stays 1.

-- Each transaction of the server gives its revisions a random id, so a revision with its id names one history. The head
-- has the id of the newest revision, and each change that of the revision before it: compaction removes none that is
-- needed. Existing revisions share one id; a constant default does not rewrite a table.
alter table @schema.clusterlink_head add column if not exists id bytea not null default decode('@id', 'hex');
alter table @schema.clusterlink_changes add column if not exists previous_id bytea not null default decode('@id', 'hex');

-- The functions fix their plans: a plan that was made for a small table must still work when the table has grown.

-- Applies transactions in order. Transaction i has the conditions and operations after ends[i-1], up to ends[i].
-- Its result is the newest revision after it, or -n if its nth condition is not met.
-- The channel is not used. It stays, because another list of arguments would make another function.
create or replace function @schema.clusterlink_commit(
	condition_ends integer[], condition_keys bytea[], condition_revisions bigint[],
	op_ends integer[], op_keys bytea[], op_values bytea[], channel text
) returns bigint[] language plpgsql
set enable_seqscan = off set enable_bitmapscan = off set jit = off set plan_cache_mode = force_generic_plan
as $body$
declare
	oldest bigint;
	newest bigint;
	newest_id bytea;
	new_id bytea := timestamptz_send(clock_timestamp()) || float8send(random());
	unmet bigint;
	first_condition integer := 1;
	first_op integer := 1;
	keys bytea[];
	new_values bytea[];
	results bigint[] := '{}';
begin
	select revision, id into strict oldest, newest_id from @schema.clusterlink_head for update;
	newest := oldest;

	for i in 1..cardinality(op_ends) loop
		keys := op_keys[first_op:op_ends[i]];
		new_values := op_values[first_op:op_ends[i]];
		select c.n into unmet
		from unnest(condition_keys[first_condition:condition_ends[i]], condition_revisions[first_condition:condition_ends[i]])
			with ordinality c(key, revision, n)
		where c.revision <> coalesce((select r.revision from @schema.clusterlink_records r where r.key = c.key), 0)
		limit 1;
		first_condition := condition_ends[i] + 1;
		first_op := op_ends[i] + 1;

		if unmet is null then
			insert into @schema.clusterlink_changes
			select newest + 1, o.n, o.key, o.value, was.revision, was.value, newest_id
			from unnest(keys, new_values) with ordinality o(key, value, n)
			left join lateral (select r.revision, r.value from @schema.clusterlink_records r where r.key = o.key limit 1) was on true
			where o.value is not null or was.revision is not null;

			if found then
				newest := newest + 1;
				newest_id := new_id;
				insert into @schema.clusterlink_records
				select o.key, newest, o.value from unnest(keys, new_values) o(key, value) where o.value is not null
				on conflict (key) do update set revision = excluded.revision, value = excluded.value;

				if array_position(new_values, null) is not null then
					delete from @schema.clusterlink_records
					where key = any (array(select o.key from unnest(keys, new_values) o(key, value) where o.value is null));
				end if;
			end if;
		end if;
		results := results || coalesce(-unmet, newest);
	end loop;

	if newest > oldest then
		update @schema.clusterlink_head set revision = newest, id = newest_id;
	end if;
	return results;
end $body$;

-- The functions that read are stable, so all their queries see one moment. Their first row has no key, but a
-- revision; in a scan or watch, its value is the id. They return no row if the revision that is asked for is not kept.

-- The program looks for the name of the schema in the text of this function.
create or replace function @schema.clusterlink_read_head(out newest bigint, out oldest bigint) language plpgsql stable
as $body$
begin
	if pg_is_in_recovery() then
		raise read_only_sql_transaction using message = 'the server is a replica, whose records may be outdated';
	end if;
	select revision, compacted into strict newest, oldest from @schema.clusterlink_head;
end $body$;

-- Returns the newest revision, and a row for each key in order; an absent record has revision 0.
create or replace function @schema.clusterlink_get(keys bytea[])
returns table (key bytea, revision bigint, value bytea) language plpgsql stable
set enable_seqscan = off set enable_bitmapscan = off set jit = off set plan_cache_mode = force_generic_plan
as $body$
begin
	revision := (@schema.clusterlink_read_head()).newest;
	return next;
	return query
	select null::bytea, coalesce(r.revision, 0), r.value
	from unnest(keys) with ordinality k(key, n)
	left join lateral (select r.revision, r.value from @schema.clusterlink_records r where r.key = k.key limit 1) r on true
	order by k.n;
end $body$;

-- Returns the revision that is read, and the first records of a range as they were then. Revision 0 is the newest.
create or replace function @schema.clusterlink_scan(from_key bytea, to_key bytea, wanted bigint, at_revision bigint)
returns table (key bytea, revision bigint, value bytea) language plpgsql stable
set enable_seqscan = off set enable_bitmapscan = off set jit = off set plan_cache_mode = force_generic_plan
as $body$
declare
	head record := @schema.clusterlink_read_head();
	part_end bytea;
	returned bigint;
begin
	at_revision := coalesce(nullif(at_revision, 0), head.newest);
	if at_revision not between head.oldest and head.newest then
		return;
	end if;
	revision := at_revision;
	value := coalesce(
		(select c.previous_id from @schema.clusterlink_changes c where c.revision = at_revision + 1 limit 1),
		(select h.id from @schema.clusterlink_head h));
	return next;

	if at_revision = head.newest then
		return query
		select r.key, r.revision, r.value from @schema.clusterlink_records r
		where r.key >= from_key and r.key < to_key order by r.key limit wanted;
		return;
	end if;

	-- The range is read in parts, so that a page does not search all of it for unchanged or for changed records.
	while wanted > 0 and from_key < to_key loop
		part_end := coalesce((
			select r.key from @schema.clusterlink_records r
			where r.key >= from_key and r.key < to_key order by r.key offset greatest(wanted, 64) limit 1
		), to_key);

		return query
		(
			select r.key, r.revision, r.value from @schema.clusterlink_records r
			where r.key >= from_key and r.key < part_end and r.revision <= at_revision
		) union all (
			select c.key, c.old_revision, c.old_value from @schema.clusterlink_changes c
			where c.key >= from_key and c.key < part_end and c.old_revision <= at_revision and c.revision > at_revision
			order by c.key limit wanted
		) order by 1 limit wanted;

		get diagnostics returned = row_count;
		wanted := wanted - returned;
		from_key := part_end;
	end loop;
end $body$;

-- Returns the revision up to which it has looked, and the changes of a range of keys after a revision. It looks at
-- whole transactions: at most 128, with about 2000 changes.
create or replace function @schema.clusterlink_watch(from_key bytea, to_key bytea, after_revision bigint)
returns table (key bytea, revision bigint, value bytea) language plpgsql stable
set enable_seqscan = off set enable_bitmapscan = off set jit = off set plan_cache_mode = force_generic_plan
as $body$
declare
	head record := @schema.clusterlink_read_head();
	up_to bigint;
begin
	if after_revision not between head.oldest and head.newest then
		return;
	end if;
	up_to := least(head.newest, after_revision + 128, (
		select c.revision from @schema.clusterlink_changes c where c.revision > after_revision
		order by c.revision offset 2000 limit 1
	));
	revision := up_to;
	value := coalesce(
		(select c.previous_id from @schema.clusterlink_changes c where c.revision = up_to + 1 limit 1),
		(select h.id from @schema.clusterlink_head h));
	return next;

	return query
	select c.key, c.revision, c.value from @schema.clusterlink_changes c
	where c.revision > after_revision and c.revision <= up_to and c.key >= from_key and c.key < to_key
	order by c.revision, c.position;
end $body$;
