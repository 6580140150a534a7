-- The tables of format 1; upgrade.sql adds the rest. The program inserts the quoted name of the schema.

-- One row. A commit locks it, so revisions become visible in their order; a sequence would not ensure that.
create table @schema.clusterlink_head (
	one       boolean primary key default true check (one),
	format    integer not null,
	revision  bigint not null default 0,
	-- Changes up to this revision are no longer read, and are deleted.
	compacted bigint not null default 0,
	-- The next compaction goes up to the revision that was the newest at marked_at.
	marked    bigint not null default 0,
	marked_at timestamptz not null default clock_timestamp()
);
insert into @schema.clusterlink_head (format) values (1);

-- The records at the newest revision. Free space in each page lets an update skip the index.
create table @schema.clusterlink_records (
	key      bytea primary key,
	revision bigint not null,
	value    bytea not null
) with (fillfactor = 70);

-- The recent changes. Watches read the new values, and scans of an earlier revision the old ones.
create table @schema.clusterlink_changes (
	revision     bigint,
	position     integer,
	key          bytea not null,
	value        bytea,  -- null after a delete
	old_revision bigint, -- null if the key was absent
	old_value    bytea,
	primary key (revision, position)
);
create index on @schema.clusterlink_changes (key, revision) where old_revision is not null;

create table @schema.clusterlink_leases (
	id      text primary key,
	ttl     interval not null,
	expires timestamptz not null
) with (fillfactor = 50);
