import { useRef } from 'react';
import { flushSync } from 'react-dom';
import { useTranslation } from 'react-i18next';
import type { Node } from 'yaml';

import { Panel } from '../../../components';
import classes from '../design.module.css';
import { textAt } from '../source/read';
import { addSchema, choiceAt, DATABASE, MODES, removeSchema, SCHEMAS, setMode } from '../source/settings';
import { itemsOf, nodeAt } from '../source/tree';
import { fieldId, useFormContext } from './context';
import { AddButton, RemoveButton } from './controls';
import { Choice, SecretSetting, Setting } from './settings';

const EXTERNAL = [...DATABASE, 'external'];

export function DatabaseSection({ root }: { root: Node }) {
  const { t } = useTranslation('design');
  const { apply } = useFormContext();
  const addButton = useRef<HTMLButtonElement>(null);
  const mode = choiceAt(root, DATABASE, MODES) ?? 'none';
  const schemas = itemsOf(nodeAt(root, SCHEMAS)).map((schema) => textAt(schema, 'name'));
  const isExternal = mode === 'external';

  function add() {
    flushSync(() => apply(addSchema));
    document.getElementById(fieldId([...SCHEMAS, schemas.length, 'name']))?.focus();
  }

  const actions = mode !== 'none' && (
    <AddButton ref={addButton} onClick={add}>
      {t('database.addSchema')}
    </AddButton>
  );
  // An existing database cannot be deselected: one wrong arrow key would delete its schemas and backups.
  const modes = mode === 'none' ? ([mode, ...MODES] as const) : MODES;
  return (
    <Panel title={t('database.title')} description={t('database.about')} actions={actions} flush>
      <div className={`${classes.row} ${classes.pairs}`}>
        <div className={classes.fullRow}>
          <Choice
            label={t('database.mode')}
            description={t(`database.modeAbout.${mode}`)}
            path={[...DATABASE, isExternal ? 'mode' : mode]}
            value={mode}
            options={modes.map((each) => [each, t(`database.modes.${each}`)] as const)}
            write={(text, value) => (value === 'none' ? text : setMode(text, value))}
          />
        </div>
        {isExternal && (
          <>
            <Setting root={root} label={t('database.server')} path={[...EXTERNAL, 'host']} halfWidth />
            <Setting
              root={root}
              label={t('database.port')}
              path={[...EXTERNAL, 'port']}
              kind="count"
              placeholder="3306"
            />
            <Setting root={root} label={t('database.user')} path={[...EXTERNAL, 'user']} />
            <SecretSetting
              root={root}
              name={t('database.password')}
              path={[...EXTERNAL, 'passwordFrom']}
              placeholder={t('form.optional')}
            />
          </>
        )}
      </div>
      {schemas.map((name, index) => (
        <div
          key={index}
          role="group"
          aria-label={t('database.schema', { name })}
          className={`${classes.row} ${classes.schemaFields}`}
        >
          <Setting root={root} label={t('database.schemaName')} path={[...SCHEMAS, index, 'name']} />
          <Setting
            root={root}
            label={t('database.schemaUser')}
            path={[...SCHEMAS, index, 'user']}
            kind="optional"
            placeholder={isExternal ? textAt(root, ...EXTERNAL, 'user') : name}
            disabled={isExternal}
          />
          <RemoveButton
            label={t('database.removeSchema', { name })}
            onClick={() => apply((text) => removeSchema(text, index)) && addButton.current?.focus()}
          />
          {!isExternal && (
            <SecretSetting
              root={root}
              name={t('database.password')}
              path={[...SCHEMAS, index, 'passwordFrom']}
              placeholder={t('database.schemaPassword')}
            />
          )}
        </div>
      ))}
    </Panel>
  );
}
