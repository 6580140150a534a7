-- The ownership: which process may use the log.

create schema pglog;

create table pglog.owner (
    only_row   boolean primary key default true check (only_row),
    cluster_id text not null,
    number     bigint not null default 0, -- each takeover raises it
    expires    timestamptz                -- null after a release
);

-- lock_key names the advisory lock that changes share, and that a takeover needs for itself. A lock on the owner's row
-- would not do: new holders of a shared row lock pass one who waits, so busy producers could block a takeover for ever.
create function pglog.lock_key() returns bigint language sql stable
return 'pglog.owner'::regclass::oid::bigint;

-- check_owner is a condition of every read. It is stable, so it sees the snapshot of that read. It takes no lock that a
-- takeover needs, so an answer that a frozen process does not fetch holds up nobody.
create function pglog.check_owner(_owner bigint) returns boolean language plpgsql stable as $$
begin
    if not exists (select from pglog.owner where number = _owner) then
        raise 'owner % was replaced', _owner using errcode = 'LG001';
    end if;
    return true;
end $$;

-- begin_change is the first step of every change. The check gets a new snapshot after the lock, and the lock lasts until
-- the commit. So a change either commits before a takeover, or fails.
create procedure pglog.begin_change(_owner bigint) language plpgsql as $$
begin
    perform pg_advisory_xact_lock_shared(pglog.lock_key());
    perform pglog.check_owner(_owner);
end $$;

create procedure pglog.renew(_owner bigint, _lease interval) language plpgsql as $$
begin
    call pglog.begin_change(_owner);
    update pglog.owner set expires = clock_timestamp() + _lease
    where expires is not null; -- a late renewal must not undo the release
end $$;

create procedure pglog.release(_owner bigint) language plpgsql as $$
begin
    call pglog.begin_change(_owner);
    update pglog.owner set expires = null;
end $$;

create function pglog.ownership() returns text language sql
return (
    select case when expires is null then 'released' when expires <= clock_timestamp() then 'expired' else 'held' end
    from pglog.owner
);

-- take_over returns the number of the new owner, or null if the caller must try again.
create function pglog.take_over(_lease interval) returns bigint language plpgsql set lock_timeout = '500ms' as $$
declare
    _owner bigint;
begin
    perform pg_advisory_xact_lock(pglog.lock_key());
    update pglog.owner set number = number + 1, expires = clock_timestamp() + _lease
    where pglog.ownership() <> 'held'
    returning number into _owner;
    return _owner;
exception when lock_not_available then
    -- The old owner may be frozen between a change and its commit. End the connections that share the lock. Those of
    -- pgstore never take it.
    perform pg_terminate_backend(pid) from pg_locks
    where locktype = 'advisory' and mode = 'ShareLock' and granted
        and database = (select oid from pg_database where datname = current_database())
        and (classid, objid, objsubid) = (0, pglog.lock_key()::oid, 1)
        and pglog.ownership() <> 'held';
    return null;
end $$;
