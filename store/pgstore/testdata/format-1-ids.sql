
SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

CREATE SCHEMA format_1;

CREATE FUNCTION format_1.clusterlink_commit(condition_ends integer[], condition_keys bytea[], condition_revisions bigint[], op_ends integer[], op_keys bytea[], op_values bytea[], channel text) RETURNS bigint[]
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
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
	select revision, id into strict oldest, newest_id from "format_1".clusterlink_head for update;
	newest := oldest;

	for i in 1..cardinality(op_ends) loop
		keys := op_keys[first_op:op_ends[i]];
		new_values := op_values[first_op:op_ends[i]];
		select c.n into unmet
		from unnest(condition_keys[first_condition:condition_ends[i]], condition_revisions[first_condition:condition_ends[i]])
			with ordinality c(key, revision, n)
		where c.revision <> coalesce((select r.revision from "format_1".clusterlink_records r where r.key = c.key), 0)
		limit 1;
		first_condition := condition_ends[i] + 1;
		first_op := op_ends[i] + 1;

		if unmet is null then
			insert into "format_1".clusterlink_changes
			select newest + 1, o.n, o.key, o.value, was.revision, was.value, newest_id
			from unnest(keys, new_values) with ordinality o(key, value, n)
			left join lateral (select r.revision, r.value from "format_1".clusterlink_records r where r.key = o.key limit 1) was on true
			where o.value is not null or was.revision is not null;

			if found then
				newest := newest + 1;
				newest_id := new_id;
				insert into "format_1".clusterlink_records
				select o.key, newest, o.value from unnest(keys, new_values) o(key, value) where o.value is not null
				on conflict (key) do update set revision = excluded.revision, value = excluded.value;

				if array_position(new_values, null) is not null then
					delete from "format_1".clusterlink_records
					where key = any (array(select o.key from unnest(keys, new_values) o(key, value) where o.value is null));
				end if;
			end if;
		end if;
		results := results || coalesce(-unmet, newest);
	end loop;

	if newest > oldest then
		update "format_1".clusterlink_head set revision = newest, id = newest_id;
		if channel <> '' then
			perform pg_notify(channel, '');
		end if;
	end if;
	return results;
end $$;

CREATE FUNCTION format_1.clusterlink_get(keys bytea[]) RETURNS TABLE(key bytea, revision bigint, value bytea)
    LANGUAGE plpgsql STABLE
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
begin
	revision := ("format_1".clusterlink_read_head()).newest;
	return next;
	return query
	select null::bytea, coalesce(r.revision, 0), r.value
	from unnest(keys) with ordinality k(key, n)
	left join lateral (select r.revision, r.value from "format_1".clusterlink_records r where r.key = k.key limit 1) r on true
	order by k.n;
end $$;

CREATE FUNCTION format_1.clusterlink_read_head(OUT newest bigint, OUT oldest bigint) RETURNS record
    LANGUAGE plpgsql STABLE
    AS $$
begin
	if pg_is_in_recovery() then
		raise read_only_sql_transaction using message = 'the server is a replica, whose records may be outdated';
	end if;
	select revision, compacted into strict newest, oldest from "format_1".clusterlink_head;
end $$;

CREATE FUNCTION format_1.clusterlink_scan(from_key bytea, to_key bytea, wanted bigint, at_revision bigint) RETURNS TABLE(key bytea, revision bigint, value bytea)
    LANGUAGE plpgsql STABLE
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
declare
	head record := "format_1".clusterlink_read_head();
	part_end bytea;
	returned bigint;
begin
	at_revision := coalesce(nullif(at_revision, 0), head.newest);
	if at_revision not between head.oldest and head.newest then
		return;
	end if;
	revision := at_revision;
	value := coalesce(
		(select c.previous_id from "format_1".clusterlink_changes c where c.revision = at_revision + 1 limit 1),
		(select h.id from "format_1".clusterlink_head h));
	return next;

	if at_revision = head.newest then
		return query
		select r.key, r.revision, r.value from "format_1".clusterlink_records r
		where r.key >= from_key and r.key < to_key order by r.key limit wanted;
		return;
	end if;

	-- The range is read in parts, so that a page does not search all of it for unchanged or for changed records.
	while wanted > 0 and from_key < to_key loop
		part_end := coalesce((
			select r.key from "format_1".clusterlink_records r
			where r.key >= from_key and r.key < to_key order by r.key offset greatest(wanted, 64) limit 1
		), to_key);

		return query
		(
			select r.key, r.revision, r.value from "format_1".clusterlink_records r
			where r.key >= from_key and r.key < part_end and r.revision <= at_revision
		) union all (
			select c.key, c.old_revision, c.old_value from "format_1".clusterlink_changes c
			where c.key >= from_key and c.key < part_end and c.old_revision <= at_revision and c.revision > at_revision
			order by c.key limit wanted
		) order by 1 limit wanted;

		get diagnostics returned = row_count;
		wanted := wanted - returned;
		from_key := part_end;
	end loop;
end $$;

CREATE FUNCTION format_1.clusterlink_watch(from_key bytea, to_key bytea, after_revision bigint) RETURNS TABLE(key bytea, revision bigint, value bytea)
    LANGUAGE plpgsql STABLE
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
declare
	head record := "format_1".clusterlink_read_head();
	up_to bigint;
begin
	if after_revision not between head.oldest and head.newest then
		return;
	end if;
	up_to := least(head.newest, after_revision + 128, (
		select c.revision from "format_1".clusterlink_changes c where c.revision > after_revision
		order by c.revision offset 2000 limit 1
	));
	revision := up_to;
	value := coalesce(
		(select c.previous_id from "format_1".clusterlink_changes c where c.revision = up_to + 1 limit 1),
		(select h.id from "format_1".clusterlink_head h));
	return next;

	return query
	select c.key, c.revision, c.value from "format_1".clusterlink_changes c
	where c.revision > after_revision and c.revision <= up_to and c.key >= from_key and c.key < to_key
	order by c.revision, c.position;
end $$;

SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE format_1.clusterlink_changes (
    revision bigint NOT NULL,
    "position" integer NOT NULL,
    key bytea NOT NULL,
    value bytea,
    old_revision bigint,
    old_value bytea,
    previous_id bytea DEFAULT decode('4455434e51564c594642375a35373647'::text, 'hex'::text) NOT NULL
);

CREATE TABLE format_1.clusterlink_head (
    one boolean DEFAULT true NOT NULL,
    format integer NOT NULL,
    revision bigint DEFAULT 0 NOT NULL,
    compacted bigint DEFAULT 0 NOT NULL,
    marked bigint DEFAULT 0 NOT NULL,
    marked_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    id bytea DEFAULT decode('4455434e51564c594642375a35373647'::text, 'hex'::text) NOT NULL,
    CONSTRAINT clusterlink_head_one_check CHECK (one)
);

CREATE TABLE format_1.clusterlink_leases (
    id text NOT NULL,
    ttl interval NOT NULL,
    expires timestamp with time zone NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE format_1.clusterlink_records (
    key bytea NOT NULL,
    revision bigint NOT NULL,
    value bytea NOT NULL
)
WITH (fillfactor='70');

INSERT INTO format_1.clusterlink_changes VALUES (1, 1, '\x61', '\x31', NULL, NULL, '\x4455434e51564c594642375a35373647');
INSERT INTO format_1.clusterlink_changes VALUES (1, 2, '\x62', '\x', NULL, NULL, '\x4455434e51564c594642375a35373647');
INSERT INTO format_1.clusterlink_changes VALUES (2, 1, '\x61', '\x32', 1, '\x31', '\x0003067c229859153fb43dd8d2914c40');
INSERT INTO format_1.clusterlink_changes VALUES (2, 2, '\x62', NULL, 1, '\x', '\x0003067c229859153fb43dd8d2914c40');
INSERT INTO format_1.clusterlink_changes VALUES (2, 3, '\x63', '\xff', NULL, NULL, '\x0003067c229859153fb43dd8d2914c40');

INSERT INTO format_1.clusterlink_head VALUES (true, 1, 2, 0, 0, '2026-12-25 23:05:56.241919+00', '\x0003067c229862c93fe86b3c294fb36a');

INSERT INTO format_1.clusterlink_records VALUES ('\x61', 2, '\x32');
INSERT INTO format_1.clusterlink_records VALUES ('\x63', 2, '\xff');

ALTER TABLE ONLY format_1.clusterlink_changes
    ADD CONSTRAINT clusterlink_changes_pkey PRIMARY KEY (revision, "position");

ALTER TABLE ONLY format_1.clusterlink_head
    ADD CONSTRAINT clusterlink_head_pkey PRIMARY KEY (one);

ALTER TABLE ONLY format_1.clusterlink_leases
    ADD CONSTRAINT clusterlink_leases_pkey PRIMARY KEY (id);

ALTER TABLE ONLY format_1.clusterlink_records
    ADD CONSTRAINT clusterlink_records_pkey PRIMARY KEY (key);

CREATE INDEX clusterlink_changes_key_revision_idx ON format_1.clusterlink_changes USING btree (key, revision) WHERE (old_revision IS NOT NULL);

